package io.dure.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.dure.schema.rules.GeneratedJson;
import io.dure.sim.Seeds;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Checks on random schemas that a value comes back as it was given, or is rejected. */
@Tag("seeds")
class GeneratedValuesTest {
  private static final int VALUES = 5;

  @ParameterizedTest
  @FieldSource("io.dure.schema.GeneratedRecords#FORMATS")
  void valueComesBackEqualAlsoAfterACorrectionOfAnother(String format) throws Exception {
    int schemas = Math.max(60, Seeds.scaled(5_000));
    int accepted = 0;
    for (int seed = 0; seed < schemas; seed++) {
      var generated = new GeneratedRecords(format, seed);
      var converter = new Converter(generated.source);
      for (int i = 0; i < VALUES; i++) {
        String given = generated.value();
        String context = "seed %d: %s with %s".formatted(seed, given, generated.source.text());
        byte[] stored;
        try {
          stored = converter.encode(given);
        } catch (IllegalArgumentException rejected) {
          assertThat(rejected)
              .as(context)
              .hasMessageMatching("(?s)rejected: the field .*|invalid JSON: .*surrogate.*");
          continue;
        }
        accepted++;
        String shown = converter.decode(stored);
        assertThat(withTimesAsGiven(leaves(shown), leaves(given)))
            .as(context)
            .isEqualTo(leaves(given));

        byte[] corrected = converter.correct(stored, shown.replaceFirst("\"n\":1", "\"n\":2"));
        assertThat(corrected)
            .as(context)
            .isEqualTo(converter.encode(given.replaceFirst("\"n\":1", "\"n\":2")));
      }
    }
    assertThat(accepted).isGreaterThan(schemas * VALUES / 3);
  }

  /** A number that fits only the timestamp of a union is stored as one, and shown as a time. */
  private static Map<String, String> withTimesAsGiven(
      Map<String, String> shown, Map<String, String> given) {
    var result = new TreeMap<String, String>();
    shown.forEach((position, text) -> {
      String ofNumber = position.replace(" VALUE_STRING", " number");
      if (!given.containsKey(position) && given.containsKey(ofNumber) && text.endsWith("Z")) {
        long ms = Instant.parse(text).toEpochMilli();
        result.put(ofNumber, BigDecimal.valueOf(ms).stripTrailingZeros().toString());
      } else {
        result.put(position, text);
      }
    });
    return result;
  }

  /** Returns each token by its position. It shares no code with the product's comparison. */
  private static Map<String, String> leaves(String json) throws IOException {
    var leaves = new TreeMap<String, String>();
    try (JsonParser parser = new JsonFactory().createParser(json)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        String text = parser.getText();
        if (token.isNumeric()) {
          text =
              (text.startsWith("-") ? "-" : "") + new BigDecimal(text).abs().stripTrailingZeros();
        }
        String kind = token.isNumeric() ? "number" : token.name();
        leaves.put(parser.getParsingContext().pathAsPointer() + " " + kind, text);
      }
    }
    // The position of an opening or closing bracket depends on the order of the fields.
    leaves.keySet().removeIf(it -> it.contains(" END_"));
    return leaves;
  }

  @Test
  void meteredValidationAgreesWithTheLibrary() {
    for (int seed = 0; seed < Math.max(100, Seeds.scaled(10_000)); seed++) {
      var generated = new GeneratedJson(seed);
      var library =
          SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
              .getSchema(generated.text());
      var metered =
          new JsonValidation(new SchemaSource("JSON", generated.text(), new LinkedHashMap<>()));
      for (int i = 0; i < 20; i++) {
        JsonNode document = generated.document(3);
        assertThat(metered.problem(document).isEmpty())
            .as("seed %d: %s with %s", seed, document, generated.text())
            .isEqualTo(library.validate(document).isEmpty());
      }
    }
  }
}

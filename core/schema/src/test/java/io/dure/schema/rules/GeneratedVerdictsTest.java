package io.dure.schema.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.dure.sim.Seeds;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the verdicts for generated schemas with independent implementations. */
@Tag("seeds")
class GeneratedVerdictsTest {
  private static final SchemaRegistry VALIDATORS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);

  private record Version(ParsedSchema schema, BitSet valid) {}

  @Test
  void acceptedJsonChangeKeepsEveryDocumentValid() {
    int accepted = 0;
    int refuted = 0;
    int unconfirmed = 0;
    for (int seed = 0; seed < Math.max(100, Seeds.scaled(2_500)); seed++) {
      var generated = new GeneratedJson(seed);
      List<JsonNode> documents = Stream.generate(() -> generated.document(3)).limit(300).toList();
      var versions = new ArrayList<Version>();
      for (int i = 0; i < 5; i++) {
        parse(SchemaType.JSON, generated.text())
            .ifPresent(it -> versions.add(validate(it, documents)));
        generated.change();
      }
      for (Version reader : versions) {
        for (Version writer : versions) {
          int lost =
              writer.valid().stream().filter(it -> !reader.valid().get(it)).findFirst().orElse(-1);
          var problems = reader.schema().problemsReading(writer.schema());
          String pair =
              "seed %d%nwriter %s%nreader %s%n"
                  .formatted(seed, writer.schema().storedText(), reader.schema().storedText());
          if (writer.schema().storedText().equals(reader.schema().storedText())) {
            assertThat(problems).as(pair).isEmpty();
          } else if (problems.isEmpty()) {
            assertThat(lost).as(() -> pair + "rejected " + documents.get(lost)).isNegative();
            accepted++;
          } else if (lost >= 0) {
            refuted++;
          } else {
            unconfirmed++;
          }
        }
      }
    }
    System.out.printf(
        "accepted %d, rejected with a document %d, and without one %d%n",
        accepted, refuted, unconfirmed);
    assertThat(refuted).isGreaterThan(accepted / 10);
    assertThat(unconfirmed).isLessThan(accepted / 4);
  }

  private static Version validate(ParsedSchema schema, List<JsonNode> documents) {
    var validator = VALIDATORS.getSchema(schema.storedText());
    var valid = new BitSet();
    for (int i = 0; i < documents.size(); i++) {
      valid.set(i, validator.validate(documents.get(i)).isEmpty());
    }
    return new Version(schema, valid);
  }

  /** Returns nothing for a schema that a change has made invalid. */
  private static Optional<ParsedSchema> parse(SchemaType type, String text) {
    try {
      return Optional.of(ParsedSchema.parse(new SchemaText(type, text), ParseOptions.STRICT));
    } catch (InvalidSchemaException invalid) {
      return Optional.empty();
    }
  }

  @Test
  void avroVerdictsAreThoseOfTheLibrary() {
    int[] verdicts = new int[2];
    for (int seed = 0; seed < Math.max(500, Seeds.scaled(50_000)); seed++) {
      String readerText = new GeneratedAvro(seed, 1).record(2);
      String writerText = new GeneratedAvro(seed, 2).record(2);
      var reader = parse(SchemaType.AVRO, readerText);
      var writer = parse(SchemaType.AVRO, writerText);
      if (reader.isPresent() && writer.isPresent()) {
        boolean compatible = reader.get().problemsReading(writer.get()).isEmpty();
        assertThat(compatible)
            .as("writer %s%nreader %s", writerText, readerText)
            .isEqualTo(libraryAccepts(readerText, writerText).orElse(compatible));
        verdicts[compatible ? 1 : 0]++;
      }
    }
    assertThat(Math.min(verdicts[0], verdicts[1])).isGreaterThan(50);
  }

  /** The library fails at an ambiguous alias, even in a branch that has another name. */
  private static Optional<Boolean> libraryAccepts(String reader, String writer) {
    try {
      return Optional.of(
          SchemaCompatibility.checkReaderWriterCompatibility(
                      new Schema.Parser().parse(reader), new Schema.Parser().parse(writer))
                  .getType()
              == SchemaCompatibilityType.COMPATIBLE);
    } catch (RuntimeException ambiguousAlias) {
      assertThat(ambiguousAlias).hasMessageContaining("matches multiple fields");
      return Optional.empty();
    }
  }

  /** Variants of one seed make the same choices, except for a few. */
  private static final class GeneratedAvro {
    private final Random common;
    private final Random own;
    private int types;

    GeneratedAvro(long seed, int variant) {
      common = new Random(seed * 0x9E3779B97F4A7C15L);
      own = new Random((seed * 3 + variant) * 0xC2B2AE3D27D4EB4FL);
    }

    private int next(int bound) {
      int choice = common.nextInt(bound);
      return own.nextInt(16) == 0 ? own.nextInt(bound) : choice;
    }

    private String pick(String... choices) {
      return choices[next(choices.length)];
    }

    private String named(String type) {
      int number = types++;
      return "{'type':'%s','name':'%s%d'%s,"
          .formatted(
              type,
              number == 0 ? "T" : pick("T", "T", "U"),
              number,
              pick(
                  "",
                  ",'aliases':['V" + number + "']",
                  number == 0 ? "" : ",'aliases':['T" + number + "','U" + number + "']"));
    }

    String record(int depth) {
      String start = named("record");
      String fields =
          IntStream.range(0, 3)
              .filter(_ -> next(4) > 0)
              .mapToObj(i ->
                  "{'name':'f%d'%s,'type':%s}"
                      .formatted(
                          i,
                          pick("", "", "", "", "", ",'aliases':['f" + (i + 1) % 3 + "']"),
                          next(3) == 0
                              ? "['null'," + type(depth) + "],'default':null"
                              : next(4) == 0
                                  ? "[" + type(depth) + "," + type(depth) + "]"
                                  : type(depth)))
              .collect(Collectors.joining(","));
      return (start + "'fields':[" + fields + "]}").replace('\'', '"');
    }

    private String type(int depth) {
      return switch (next(depth > 0 ? 9 : 6)) {
        case 0, 1 -> pick("'int'", "'long'", "'float'", "'double'");
        case 2 -> pick("'string'", "'bytes'", "'boolean'");
        case 3 -> "'T0'";
        case 4 ->
            named("enum") + "'symbols':" + pick("['A']", "['A','B']", "['B'],'default':'B'") + "}";
        case 5 -> named("fixed") + "'size':" + next(2) + "}";
        case 6 ->
            pick("{'type':'array','items':", "{'type':'map','values':") + type(depth - 1) + "}";
        default -> record(depth - 1);
      };
    }
  }
}

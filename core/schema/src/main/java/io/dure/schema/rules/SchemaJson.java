package io.dure.schema.rules;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.schema.ExactJson;
import java.util.Map;

/** Reads and normalizes the JSON in which Avro and JSON schemas are written. */
final class SchemaJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(Limits.MAX_NESTING).build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private SchemaJson() {}

  static JsonNode read(String text) throws InvalidSchemaException {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      if (e instanceof StreamConstraintsException && e.getOriginalMessage().contains("nesting")) {
        throw Limits.tooDeep();
      }
      JsonLocation at = e.getLocation();
      throw new InvalidSchemaException(
          ExactJson.problem(e)
              + (at == null
                  ? ""
                  : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")"));
    }
  }

  /** Returns compact JSON that ignores the order of keys and the notation of numbers. */
  static String normalized(JsonNode json) {
    var text = new StringBuilder();
    append(json, text);
    return text.toString();
  }

  private static void append(JsonNode json, StringBuilder text) {
    if (json.isNumber()) {
      text.append(json.decimalValue().stripTrailingZeros());
    } else if (json.isValueNode()) {
      text.append(json);
    } else {
      String separator = "";
      text.append(json.isArray() ? '[' : '{');
      for (int i = 0; json.isArray() && i < json.size(); i++) {
        append(json.get(i), text.append(i == 0 ? "" : ","));
      }
      for (var field : json.propertyStream().sorted(Map.Entry.comparingByKey()).toList()) {
        text.append(separator).append(new TextNode(field.getKey())).append(':');
        append(field.getValue(), text);
        separator = ",";
      }
      text.append(json.isArray() ? ']' : '}');
    }
  }
}

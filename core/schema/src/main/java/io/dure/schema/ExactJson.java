package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.CRC32;

/** Reads and compares the JSON that users write, without losing digits or repeated fields. */
public final class ExactJson {
  /** Keeps a document's tree within the heap: a token becomes a node of up to 128 bytes. */
  private static final long MAX_TOKENS = Runtime.getRuntime().maxMemory() / 256;

  public static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxStringLength(256 << 20)
                          .maxTokenCount(MAX_TOKENS)
                          .build())
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private ExactJson() {}

  /**
   * Parses one value, or throws an {@link IllegalArgumentException} with a message for the user.
   */
  static JsonNode parse(String text) {
    try {
      return MAPPER
          .readerFor(JsonNode.class)
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .readValue(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(problem(e), e);
    }
  }

  /** Returns the content of a string, or the JSON text of any other value. */
  public static String text(JsonNode json) {
    try {
      return json.isTextual() ? json.asText() : MAPPER.writeValueAsString(json);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(problem(e), e);
    }
  }

  /** Describes a syntax error without the parser's names of classes and options. */
  public static String problem(JsonProcessingException e) {
    return "invalid JSON: "
        + e.getOriginalMessage()
            .replaceFirst(", from `.*`", "")
            .replaceFirst(
                "(?s)( \\((start marker|for \\w+ starting|not recognized|of type)|: enable `).*",
                "");
  }

  /** Compares values, ignoring the order of fields and the notation of numbers. */
  static boolean isSame(JsonNode a, JsonNode b) {
    return a.equals(
        (x, y) ->
            x.isNumber() && y.isNumber()
                ? x.decimalValue().compareTo(y.decimalValue())
                : x.equals(y) ? 0 : 1,
        b);
  }

  /** Returns the checksum of decoded JSON, or an empty string if it has repeated fields. */
  public static String checksum(String json) {
    try {
      return checksum(MAPPER.readTree(json));
    } catch (JsonProcessingException e) {
      return "";
    }
  }

  /** Returns a checksum that is equal for values that {@link #isSame} considers equal. */
  public static String checksum(JsonNode json) {
    var crc = new CRC32();
    update(crc, json);
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  private static void update(CRC32 crc, JsonNode json) {
    String text =
        json.isNumber() ? json.decimalValue().stripTrailingZeros().toString() : json.asText();
    crc.update((json.getNodeType() + " " + json.size() + " " + text + "\n").getBytes(UTF_8));
    if (json.isArray()) {
      json.forEach(element -> update(crc, element));
    }
    json.properties().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEachOrdered(field -> {
          crc.update(field.getKey().getBytes(UTF_8));
          update(crc, field.getValue());
        });
  }
}

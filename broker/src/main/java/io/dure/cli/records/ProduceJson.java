package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.cli.terminal.InputLines;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Parses a record in the format of {@link RecordJson}. Unknown fields are ignored. */
final class ProduceJson {
  private static final ObjectMapper JSON =
      new ObjectMapper(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxStringLength(InputLines.MAX_LINE_BYTES)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private ProduceJson() {}

  /**
   * Parses one line.
   *
   * @throws IllegalArgumentException with a message for the user if the line is not a record
   */
  static ProduceRecord parse(byte[] line, boolean keepPartition, boolean keepTimestamp) {
    JsonNode json;
    try {
      json = JSON.readTree(line);
    } catch (IOException e) {
      throw new IllegalArgumentException("expected one JSON object per line", e);
    }
    // Arbitrary JSON must not become a tombstone, which deletes its key from a compacted topic.
    if (!json.has("value") && !json.hasNonNull("valueBase64")) {
      throw new IllegalArgumentException(
          "the field \"value\" is missing; to write the line itself, remove --input json");
    }
    return new ProduceRecord(
        bytes(json, "key"),
        bytes(json, "value"),
        headers(json.path("headers")),
        keepPartition ? (int) number(json, "partition", Integer.MAX_VALUE) : null,
        keepTimestamp ? number(json, "timestamp", Long.MAX_VALUE) : null);
  }

  private static List<Header> headers(JsonNode json) {
    String invalid = "\"headers\" must be an array of objects with \"key\" and \"value\"";
    if (!json.isArray() && !json.isMissingNode() && !json.isNull()) {
      throw new IllegalArgumentException(invalid);
    }
    var headers = new ArrayList<Header>();
    for (JsonNode header : json) {
      if (!header.path("key").isTextual()) {
        throw new IllegalArgumentException(invalid);
      }
      headers.add(
          new ProduceRecord.NamedValue(header.path("key").asText(), bytes(header, "value")));
    }
    return headers;
  }

  private static byte @Nullable [] bytes(JsonNode json, String name) {
    String base64 = text(json, name + "Base64");
    if (base64 == null) {
      String text = text(json, name);
      return text == null ? null : text.getBytes(UTF_8);
    }
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("\"" + name + "Base64\" is not valid Base64", e);
    }
  }

  private static @Nullable String text(JsonNode json, String name) {
    if (json.hasNonNull(name) && !json.path(name).isTextual()) {
      throw new IllegalArgumentException("\"" + name + "\" must be a string or null");
    }
    return json.path(name).textValue();
  }

  private static long number(JsonNode json, String name, long max) {
    JsonNode number = json.path(name);
    if (!number.isIntegralNumber()
        || !number.canConvertToLong()
        || number.longValue() < 0
        || number.longValue() > max) {
      throw new IllegalArgumentException("\"" + name + "\" must be a non-negative integer");
    }
    return number.longValue();
  }
}

package io.dure.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.http.Query;
import io.dure.rpc.RecordContent;
import io.dure.schema.ExactJson;
import io.dure.text.TextInput;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the records in the body of {@code POST /topics/NAME}. All methods throw {@link
 * IllegalArgumentException} with a message for the client.
 */
final class PostedRecords {
  private static final int MAX_RECORDS = 10_000;

  /** A node of the tree takes about a hundred bytes, and a token only one or two. */
  private static final long MAX_NODES = Runtime.getRuntime().maxMemory() / 4_096;

  enum Format {
    /** The body is one value. */
    VALUE("application/json"),
    JSON_RECORDS("application/vnd.kafka.json.v2+json"),
    BINARY_RECORDS("application/vnd.kafka.binary.v2+json");

    final String mediaType;

    Format(String mediaType) {
      this.mediaType = mediaType;
    }

    static Optional<Format> of(String contentType) {
      String type = contentType.split(";", 2)[0].strip();
      return Stream.of(values()).filter(it -> it.mediaType.equalsIgnoreCase(type)).findFirst();
    }
  }

  /**
   * @param partition empty if the key decides
   */
  record Posted(RecordContent content, Optional<Integer> partition) {}

  private PostedRecords() {}

  static List<Posted> read(Format format, Query query, byte[] body) {
    if (!TextInput.isUtf8(body, 0, body.length)) {
      throw new IllegalArgumentException("the body is not UTF-8");
    }
    String text = new String(body, UTF_8).replaceFirst("^\ufeff", "").strip();
    if (text.isEmpty()) {
      throw new IllegalArgumentException("the body is empty");
    }
    if (text.chars().filter(it -> it == ',' || it == '[' || it == '{').count() > MAX_NODES) {
      throw new IllegalArgumentException("the body has too many values; send smaller requests");
    }
    JsonNode json = ExactJson.parse(text);
    if (format == Format.VALUE) {
      query.requireOnly("key", "keyField", "raw");
      return List.of(posted(key(query, json), Optional.of(text.getBytes(UTF_8)), Optional.empty()));
    }
    query.requireOnly("raw");
    JsonNode records = json.path("records");
    if (!records.isArray()
        || records.isEmpty()
        || records.size() > MAX_RECORDS
        || json.size() > 1) {
      throw new IllegalArgumentException(
          "the body must have only the field records, with 1 to %d objects".formatted(MAX_RECORDS));
    }
    return records.valueStream().map(it -> record(format, it)).toList();
  }

  private static Optional<byte[]> key(Query query, JsonNode value) {
    Optional<String> field = query.value("keyField");
    if (field.isEmpty()) {
      return query.value("key").map(it -> it.getBytes(UTF_8));
    }
    if (query.value("key").isPresent()) {
      throw new IllegalArgumentException("use only one of the parameters key and keyField");
    }
    return Optional.of(ExactJson.key(ExactJson.member(value, field.get()), field.get()));
  }

  private static Posted record(Format format, JsonNode record) {
    // A misspelled field must not become a tombstone.
    if (!record.has("value")
        || !record.propertyStream().allMatch(it -> it.getKey().matches("key|value|partition"))) {
      throw new IllegalArgumentException(
          "each record must have the field value, and may have key and partition");
    }
    JsonNode partition = record.path("partition");
    if (record.hasNonNull("partition") && !partition.isInt()) {
      throw new IllegalArgumentException("a partition must be a number");
    }
    return posted(
        bytes(format, record.path("key")),
        bytes(format, record.path("value")),
        Optional.of(partition).filter(JsonNode::isInt).map(JsonNode::intValue));
  }

  private static Optional<byte[]> bytes(Format format, JsonNode json) {
    if (json.isNull() || json.isMissingNode()) {
      return Optional.empty();
    } else if (format == Format.JSON_RECORDS) {
      return Optional.of(ExactJson.write(json).getBytes(UTF_8));
    }
    try {
      return Optional.of(Base64.getDecoder().decode(json.isTextual() ? json.asText() : "?"));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("a key or value is not a string in Base64", e);
    }
  }

  private static Posted posted(
      Optional<byte[]> key, Optional<byte[]> value, Optional<Integer> partition) {
    return new Posted(
        new RecordContent(key.map(ByteBuffer::wrap), value.map(ByteBuffer::wrap), List.of()),
        partition);
  }
}

package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.schema.ExactJson;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.text.SimilarName;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Converts an object in the format of {@link io.dure.table.JsonLine} or of {@code kcat -J} to a
 * record.
 *
 * <p>A misspelled field is an error, and any other unknown field causes a warning. A timestamp in
 * seconds is rejected, and so is binary data from kcat, which is not valid JSON.
 */
record ProduceJson(
    ProduceInputOptions options,
    ProduceCodec keys,
    ProduceCodec values,
    Consumer<String> warnings) {
  private static final Set<String> FIELDS =
      Stream.concat(
              Stream.of("topic", "partition", "offset", "timestamp", "headers"),
              Stream.of("", "Base64", "Schema", "Decoded", "Text", "TypeError", "Payload")
                  .flatMap(suffix -> Stream.of("key" + suffix, "value" + suffix)))
          .collect(Collectors.toUnmodifiableSet());
  private static final Set<String> HEADER_FIELDS =
      Set.of("key", "value", "valueBase64", "valueText");

  /** The times from 1973 to 5138 in seconds, which in milliseconds are all before 1974. */
  private static final long MIN_SECONDS = 100_000_000L;

  private static final long MAX_SECONDS = 99_999_999_999L;

  /**
   * @throws IllegalArgumentException with a message for the user if the object is not a record
   */
  ProduceRecord parse(JsonNode json) {
    if (!json.isObject()) {
      throw new IllegalArgumentException(
          "expected an object such as {\"key\": …, \"value\": …}; for other JSON, use --input values");
    }
    if (json instanceof ObjectNode kcat && isKcat(json)) {
      kcat.set("value", kcat.remove("payload"));
      Optional.ofNullable(kcat.remove("ts")).ifPresent(time -> kcat.set("timestamp", time));
      kcat.remove(List.of("tstype", "broker"));
    }
    // Arbitrary JSON must not become a tombstone, which deletes its key from a compacted topic.
    if (!json.has("value") && !json.hasNonNull("valueBase64") && !json.has("valueDecoded")) {
      throw new IllegalArgumentException(
          "the field \"value\" is missing; to write each object as a value, use --input values");
    }
    checkFields(json, FIELDS);
    List<Header> headers = headers(json.path("headers"));
    HeaderLookup lookup =
        name ->
            headers.reversed().stream()
                .filter(header -> header.key().equals(name))
                .findFirst()
                .map(Header::value)
                .orElse(null);
    boolean tombstone =
        options.emptyAsTombstone
            && Arrays.equals(bytes(json, "value"), new byte[0])
            && !json.has("valueDecoded");
    byte[] key = options.key.isPresent() ? null : keys.fromJson(json, lookup);
    byte[] value = tombstone ? null : values.fromJson(json, lookup);
    // The serializers' headers would make readers decode the new data with the old schema.
    headers.removeIf(header ->
        (keys.part.isDescribedBy(header.key()) && (keys.converts() || options.key.isPresent()))
            || (values.part.isDescribedBy(header.key()) && values.converts()));
    return new ProduceRecord(
        key,
        value,
        headers,
        options.keepPartitions ? (int) number(json, "partition", Integer.MAX_VALUE) : null,
        options.keepTimestamps ? timestampMs(json) : null,
        origin(json));
  }

  private static ProduceRecord.@Nullable Origin origin(JsonNode json) {
    JsonNode partition = json.path("partition");
    return json.path("topic").isTextual() && partition.isInt() && partition.intValue() >= 0
        ? new ProduceRecord.Origin(json.path("topic").asText(), partition.intValue())
        : null;
  }

  /** Connect's envelope also has a payload, but no position. */
  private static boolean isKcat(JsonNode json) {
    return json.has("payload") && !json.has("value") && (json.has("offset") || json.has("key"));
  }

  private void checkFields(JsonNode json, Set<String> known) {
    json.fieldNames()
        .forEachRemaining(name -> {
          if (known.contains(name)) {
            return;
          }
          Optional<String> meant = SimilarName.of(name, known);
          if (meant.isPresent()) {
            throw new IllegalArgumentException(
                "unknown field \"%s\"; did you mean \"%s\"?".formatted(name, meant.get()));
          }
          warnings.accept("the unknown field \"%s\" is not written".formatted(name));
        });
  }

  /** Reads a list of objects, an object, or kcat's list of alternating names and values. */
  List<Header> headers(JsonNode json) {
    String invalid = "\"headers\" must be an array of objects with \"key\" and \"value\"";
    if (json.isValueNode() && !json.isNull()) {
      throw new IllegalArgumentException(invalid);
    }
    var headers = new ArrayList<Header>();
    json.properties()
        .forEach(it ->
            headers.add(new ProduceRecord.NamedValue(name(it.getKey()), text(it.getValue()))));
    for (int i = 0; json.isArray() && i < json.size(); i++) {
      JsonNode header = json.get(i);
      if (header.isTextual() && i + 1 < json.size()) {
        headers.add(new ProduceRecord.NamedValue(name(header.asText()), text(json.get(++i))));
      } else if (header.path("key").isTextual()) {
        checkFields(header, HEADER_FIELDS);
        var named = new RecordHeader(name(header.path("key").asText()), bytes(header, "value"));
        if (header.has("valueText")
            && !Arrays.equals(text(header.path("valueText")), named.text())) {
          throw new IllegalArgumentException(
              "\"value\" and \"valueText\" of the header %s differ; change only \"value\", and remove \"valueText\""
                  .formatted(named.name()));
        }
        headers.add(new ProduceRecord.NamedValue(named.name(), named.value()));
      } else {
        throw new IllegalArgumentException(invalid);
      }
    }
    return headers;
  }

  /** Rejects a header's name that cannot be encoded. */
  private static String name(String name) {
    return new String(ExactJson.utf8(TextNode.valueOf(name)), UTF_8);
  }

  /** Returns the bytes of a field, which are those of its Base64 form if it has one. */
  static byte @Nullable [] bytes(JsonNode json, String name) {
    JsonNode base64 = json.path(name + "Base64");
    if (!json.hasNonNull(name + "Base64")) {
      return text(json.path(name));
    }
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(base64.isTextual() ? base64.asText() : "?");
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("\"" + name + "Base64\" is not valid Base64", e);
    }
    // Browsers and Java replace an invalid sequence with different numbers of characters.
    String valid = new String(bytes, UTF_8).replace("\uFFFD", "");
    JsonNode shown = json.path(name);
    if (json.has(name)
        && !(shown.isTextual() && shown.asText().replace("\uFFFD", "").equals(valid))) {
      throw new IllegalArgumentException(
          "\"%1$s\" and \"%1$sBase64\" differ; remove one of them".formatted(name));
    }
    return bytes;
  }

  private static byte @Nullable [] text(JsonNode json) {
    return json.isNull() || json.isMissingNode() ? null : ExactJson.utf8(json);
  }

  private static long timestampMs(JsonNode json) {
    try {
      if (json.path("timestamp").isTextual()) {
        return OffsetDateTime.parse(json.path("timestamp").asText()).toInstant().toEpochMilli();
      }
    } catch (DateTimeParseException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "\"timestamp\" must be a number of milliseconds or a time such as 2026-01-31T08:00:00Z",
          e);
    }
    long timeMs = number(json, "timestamp", Long.MAX_VALUE);
    if (timeMs >= MIN_SECONDS && timeMs <= MAX_SECONDS) {
      throw new IllegalArgumentException(
          ("\"timestamp\" %d seems to be in seconds; use milliseconds, or a time such as"
                  + " 2026-01-31T08:00:00Z")
              .formatted(timeMs));
    }
    return timeMs;
  }

  private static long number(JsonNode json, String name, long max) {
    if (!json.has(name)) {
      throw new IllegalArgumentException(
          "the field \"%1$s\" is missing; add it, or remove --keep-%1$ss".formatted(name));
    }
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

package io.dure.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.http.login.ConsoleUser;
import io.dure.operations.ClusterClient;
import io.dure.rpc.RecordContent;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaEncoder;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.TopicEncoder;
import io.dure.search.SearchedRecord;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.table.ExportedRecord;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the records that the console writes, and decodes those that it exports. A corrected key
 * or value keeps its schema, and any other gets that of its topic. Thread-safe.
 */
public final class RecordEditor {
  /** Limits the tree of a text, which is built before its encoding is charged. */
  private static final int MAX_ENCODED_CHARS = 256 << 10;

  /** With two at a time, a slow correction does not delay the others. */
  private static final int MAX_CORRECTIONS = 2;

  private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 16;
  private static final long MAX_WAIT_MS = 5_000;

  private final UserDecoders decoders;
  private final Semaphore encoding = new Semaphore(MAX_CORRECTIONS, true);

  public RecordEditor(UserDecoders decoders) {
    this.decoders = decoders;
  }

  /**
   * Applies the given texts. May block while it fetches a schema.
   *
   * @throws IllegalArgumentException with a message for the user if a text cannot be applied
   */
  public RecordContent edit(
      ConsoleUser user, RecordContent record, Optional<String> key, Optional<String> value) {
    SchemaDecoder decoder = decoders.of(UserDecoders.identity(user));
    HeaderLookup headers = SearchedRecord.lookup(headersOf(record));
    return new RecordContent(
        key.map(text -> encode(decoder, RecordPart.KEY, record.key(), headers, text))
            .or(record::key),
        value
            .map(text -> encode(decoder, RecordPart.VALUE, record.value(), headers, text))
            .or(record::value),
        record.headers());
  }

  private ByteBuffer encode(
      SchemaDecoder decoder,
      RecordPart part,
      Optional<ByteBuffer> field,
      HeaderLookup headers,
      String text) {
    byte[] original = array(field);
    if (original == null || SchemaId.of(part, original, headers).isEmpty()) {
      return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
    return inTurn(
        Math.max(original.length, text.length()),
        () ->
            SchemaEncoder.like(decoder, part, original, headers, MAX_HEAP_BYTES)
                .orElseThrow(() ->
                    new IllegalArgumentException(
                        "the %s has a schema ID, but this broker cannot decode it; check schema.registry.url"
                            .formatted(part.label)))
                .encode(text));
  }

  /**
   * Returns the function that gives records the schemas of a topic, if it has any. Both may block,
   * and throw {@link IllegalArgumentException} with a message for the user.
   */
  public UnaryOperator<RecordContent> encoderFor(ConsoleUser user, String topic) {
    SchemaDecoder decoder = decoders.of(UserDecoders.identity(user));
    Map<RecordPart, Optional<TopicEncoder>> encoders = new EnumMap<>(RecordPart.class);
    return record -> {
      HeaderLookup headers = SearchedRecord.lookup(headersOf(record));
      BiFunction<RecordPart, ByteBuffer, ByteBuffer> encode =
          (part, data) ->
              encoders
                  .computeIfAbsent(part, _ -> TopicEncoder.of(decoder, topic, part, MAX_HEAP_BYTES))
                  .map(
                      it -> inTurn(data.remaining(), () -> it.encode(Utils.toArray(data), headers)))
                  .orElse(data);
      return new RecordContent(
          record.key().map(it -> encode.apply(RecordPart.KEY, it)),
          record.value().map(it -> encode.apply(RecordPart.VALUE, it)),
          record.headers());
    };
  }

  /** Decodes a stored record as {@code dure consume} does. May block. */
  public ExportedRecord decode(
      ConsoleUser user, String topic, Position at, Decoding types, RecordContent record) {
    SchemaDecoder decoder = decoders.of(UserDecoders.identity(user), topic);
    SchemaDecoder bounded =
        (part, data, headers, _) -> decoder.decode(part, data, headers, MAX_HEAP_BYTES);
    byte[] key = array(record.key());
    byte[] value = array(record.value());
    return new ExportedRecord(
        topic,
        key,
        value,
        new Decoding(bounded, types.keyType(), types.valueType())
            .forTopic(topic)
            .decode(at.partition(), at.offset(), at.timestampMs(), key, value, headersOf(record)));
  }

  /** Where a record is stored, and its timestamp. */
  public record Position(int partition, long offset, long timestampMs) {}

  private static List<RecordHeader> headersOf(RecordContent record) {
    return record.headers().stream()
        .map(it -> new RecordHeader(it.key(), array(it.value())))
        .toList();
  }

  private ByteBuffer inTurn(int size, Supplier<byte[]> encoder) {
    if (size > MAX_ENCODED_CHARS) {
      throw new IllegalArgumentException("a broker encodes at most 256 KiB; use the command line");
    }
    if (!awaitTurn()) {
      throw new ClusterClient.Rejected(503, "other records are being encoded; try again");
    }
    try {
      return ByteBuffer.wrap(encoder.get());
    } finally {
      encoding.release();
    }
  }

  private boolean awaitTurn() {
    try {
      return encoding.tryAcquire(MAX_WAIT_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static byte @Nullable [] array(Optional<ByteBuffer> field) {
    return field.map(Utils::toArray).orElse(null);
  }
}

package io.dure.console.records;

import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Header;
import io.dure.rpc.PartitionPage.Found;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaDecoder.Decoded;
import io.dure.schema.SchemaDecoder.Plain;
import io.dure.schema.SchemaDecoder.Undecodable;
import io.dure.search.RecordData;
import io.dure.search.RecordFilter;
import io.dure.text.JsonWriter;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a record as JSON. Bytes are Base64-encoded, and the browser decides whether they are text.
 * Sizes are the untruncated sizes, or -1 for null.
 */
public final class RecordJson {
  private static final int EXCERPT_BYTES = 1 << 10;
  private static final int PAYLOAD_EXCERPT_CHARS = 2 << 10;
  private static final int HEADERS = 8;
  private static final int HEADER_BYTES = 128;

  /** The number of bytes shown before a match in a truncated value. */
  private static final int BEFORE_FOUND_BYTES = 200;

  /** The maximum number of bytes of the key, of the value and of each header in one response. */
  public static final int PIECE_BYTES = 1 << 20;

  private static final int MESSAGE_BYTES = 16 << 10;

  private RecordJson() {}

  public static String array(List<Found> records) {
    return records.stream().map(Found::json).collect(Collectors.joining(",", "[", "]"));
  }

  /** Writes a record for {@code /api/messages}, without headers. */
  static String message(Entry entry) {
    var json = new JsonWriter().begin();
    json.put("offset", entry.offset()).put("time", entry.timestampMs());
    put(json, "key", entry.key(), 0, MESSAGE_BYTES);
    put(json, "value", entry.value(), 0, MESSAGE_BYTES);
    return json.end().toString();
  }

  /** Writes a record for a list, with long fields truncated around the first word of a search. */
  static String excerpt(DecodedRecord record, RecordFilter filter) {
    Entry entry = record.entry();
    RecordData value = record.content().value();
    var json = begin(record);
    int from = excerptStart(value.text(), filter);
    boolean decoded = value.isDecoded();
    put(json, "key", entry.key(), 0, EXCERPT_BYTES);
    put(json, "value", entry.value(), decoded ? 0 : from, EXCERPT_BYTES);
    if (from > 0) {
      json.put(decoded ? "valueDecodedFrom" : "valueFrom", from);
    }
    putDecoded(json, "key", record.content().key(), 0, EXCERPT_BYTES);
    putDecoded(json, "value", value, from, EXCERPT_BYTES);
    putPayload(json, "keyPayload", record.content().key(), PAYLOAD_EXCERPT_CHARS);
    putPayload(json, "valuePayload", value, PAYLOAD_EXCERPT_CHARS);
    json.put("headerCount", entry.headers().size());
    headers(json, entry.headers().stream().limit(HEADERS).toList(), HEADER_BYTES);
    return json.end().toString();
  }

  private static int excerptStart(byte @Nullable [] text, RecordFilter filter) {
    int foundAt = text == null ? -1 : filter.positionIn(text);
    return foundAt + BEFORE_FOUND_BYTES < EXCERPT_BYTES ? 0 : foundAt - BEFORE_FOUND_BYTES;
  }

  /**
   * Writes a single record, with up to 1 MiB each of the key and value, starting at byte {@code
   * from}.
   *
   * @param decoding whether the record was not decoded in time, so that the request should be
   *     repeated
   */
  static String piece(DecodedRecord record, int from, boolean decoding) {
    Entry entry = record.entry();
    var json = begin(record);
    put(json, "key", entry.key(), from, PIECE_BYTES);
    put(json, "value", entry.value(), from, PIECE_BYTES);
    putDecoded(json, "key", record.content().key(), from, PIECE_BYTES);
    putDecoded(json, "value", record.content().value(), from, PIECE_BYTES);
    if (from == 0) {
      putPayload(json, "keyPayload", record.content().key(), PIECE_BYTES);
      putPayload(json, "valuePayload", record.content().value(), PIECE_BYTES);
    }
    if (decoding) {
      json.put("decoding", true);
    }
    headers(json, from == 0 ? entry.headers() : List.of(), PIECE_BYTES);
    return json.end().toString();
  }

  private static void putDecoded(
      JsonWriter json, String name, RecordData data, int from, int most) {
    switch (data.schema()) {
      case Plain _ -> json.put(name + "Format", data.type().filter(_ -> data.isDecoded()));
      case SchemaDecoder.Interpreted interpreted -> json.put(name + "Format", interpreted.format());
      case SchemaDecoder.Mismatched _ -> {} // reported as a type error
      case Undecodable failed ->
          json.put(name + "Schema", failed.schemaId()).put(name + "SchemaError", failed.reason());
      case Decoded decoded ->
          json.put(name + "Schema", decoded.schemaId()).put(name + "Format", decoded.format());
    }
    json.put(name + "TypeError", data.typeError());
    if (data.isDecoded()) {
      put(
          json,
          name + "Decoded",
          Optional.ofNullable(data.text()).map(ByteBuffer::wrap),
          from,
          most);
    }
  }

  private static void putPayload(JsonWriter json, String name, RecordData data, int maxChars) {
    byte[] text = data.text();
    if (text != null && text.length <= PIECE_BYTES) {
      json.put(name, data.payload().map(payload -> truncated(payload, maxChars)));
    }
  }

  private static JsonWriter begin(DecodedRecord record) {
    Entry entry = record.entry();
    return new JsonWriter()
        .begin()
        .put("partition", record.content().partition())
        .put("offset", entry.offset())
        .put("time", entry.timestampMs())
        .put(
            "readCommitted",
            switch (entry.visible()) {
              case YES -> "yes";
              case ABORTED -> "aborted";
              case WAITING -> "waiting";
            });
  }

  private static void headers(JsonWriter json, List<Header> headers, int most) {
    json.array(
        "headers",
        into -> {
          for (Header header : headers) {
            into.begin().put("key", truncated(header.key(), most));
            put(into, "value", header.value(), 0, most);
            into.end();
          }
        });
  }

  private static String truncated(String name, int maxChars) {
    return name.length() <= maxChars
        ? name
        : name.substring(0, name.offsetByCodePoints(maxChars + 1, -1)) + "…";
  }

  private static int size(Optional<ByteBuffer> bytes) {
    return bytes.map(ByteBuffer::remaining).orElse(-1);
  }

  private static void put(
      JsonWriter json, String name, Optional<ByteBuffer> bytes, int from, int most) {
    json.put(name + "Size", size(bytes));
    if (bytes.isPresent()) {
      ByteBuffer all = bytes.get();
      int start = Math.min(from, all.remaining());
      var part = new byte[Math.min(most, all.remaining() - start)];
      all.get(all.position() + start, part);
      json.put(name, Base64.getEncoder().encodeToString(part));
    }
  }
}

package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Decodes keys and values in the schema registry wire format: a zero byte, a schema ID of four
 * bytes, and the data. {@code RegistryDecoder} is the implementation. Thread-safe.
 */
public interface SchemaDecoder {
  /** The length of the zero byte and the schema ID. */
  int PREFIX_BYTES = 5;

  /** The decoder to use if no registry is configured. It treats all data as plain. */
  SchemaDecoder NONE = _ -> new Plain();

  /** The result of decoding a key or a value. */
  sealed interface Result {
    /** Returns the bytes that a filter sees: the decoded text, or otherwise the given bytes. */
    default byte @Nullable [] searchable(byte @Nullable [] raw) {
      return this instanceof Decoded decoded ? decoded.text().getBytes(UTF_8) : raw;
    }
  }

  /** The data is null or has no schema ID. */
  record Plain() implements Result {}

  /**
   * The data was decoded.
   *
   * @param format {@code AVRO}, {@code PROTOBUF} or {@code JSON}
   * @param json one valid JSON value on one line
   */
  record Decoded(int schemaId, String format, String json) implements Result {
    /** Returns the JSON text, without the quotes if it is a string without escape sequences. */
    public String text() {
      return json.startsWith("\"") && json.indexOf('\\') < 0
          ? json.substring(1, json.length() - 1)
          : json;
    }
  }

  /**
   * The data starts with a schema ID but could not be decoded.
   *
   * @param reason a message for the user, without credentials; it may contain untrusted text
   */
  record Undecodable(int schemaId, String reason) implements Result {}

  /**
   * Decodes a key or a value. Never throws for malformed data or an unavailable registry. Blocks
   * while it fetches a schema, so it must not be called on an event loop.
   */
  Result decode(byte @Nullable [] data);

  /** Like {@link #decode(byte[])}, but rejects data whose text would need more memory than this. */
  default Result decode(byte @Nullable [] data, long maxHeapBytes) {
    return decode(data);
  }

  /** Returns the schema ID at the start of the data, if it has one. IDs are positive. */
  static OptionalInt schemaId(byte @Nullable [] data) {
    if (data == null || data.length < PREFIX_BYTES || data[0] != 0) {
      return OptionalInt.empty();
    }
    int id = ByteBuffer.wrap(data).getInt(1);
    return id > 0 ? OptionalInt.of(id) : OptionalInt.empty();
  }
}

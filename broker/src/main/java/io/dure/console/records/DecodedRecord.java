package io.dure.console.records;

import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.schema.SchemaDecoder.Decoded;
import io.dure.schema.SchemaDecoder.Plain;
import io.dure.schema.SchemaDecoder.Result;
import io.dure.schema.SchemaDecoder.Undecodable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A stored record with the results of decoding its key and value.
 *
 * @param keyText the decoded key as UTF-8; empty if it was not decoded
 * @param valueText the decoded value as UTF-8; empty if it was not decoded
 */
record DecodedRecord(
    Entry entry,
    Result key,
    Result value,
    Optional<ByteBuffer> keyText,
    Optional<ByteBuffer> valueText) {
  private static final Plain PLAIN = new Plain();

  static DecodedRecord plain(Entry entry) {
    return of(entry, PLAIN, PLAIN);
  }

  static DecodedRecord of(Entry entry, Result key, Result value) {
    return new DecodedRecord(entry, key, value, text(key), text(value));
  }

  private static Optional<ByteBuffer> text(Result result) {
    return result instanceof Decoded decoded
        ? Optional.of(ByteBuffer.wrap(decoded.text().getBytes(StandardCharsets.UTF_8)))
        : Optional.empty();
  }

  Optional<ByteBuffer> searchableKey() {
    return keyText.isPresent() ? keyText : entry.key();
  }

  Optional<ByteBuffer> searchableValue() {
    return valueText.isPresent() ? valueText : entry.value();
  }

  /** Returns why the value could not be decoded, if it has a schema ID. */
  Optional<String> valueError() {
    return value instanceof Undecodable failed ? Optional.of(failed.reason()) : Optional.empty();
  }
}

package io.dure.text;

import java.util.Optional;

/**
 * Converts the records of {@code __consumer_offsets} to JSON objects. The broker's module provides
 * this service, so that the tools use its codec without depending on it. Both methods return empty
 * for malformed data and for an unknown type or version. Thread-safe.
 */
public interface GroupRecordText {
  Optional<String> key(byte[] key);

  /** The result also has the fields of the key. */
  Optional<String> value(byte[] key, byte[] value);
}

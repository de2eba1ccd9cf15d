package io.dure.cli.records;

import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A record from the input of {@code dure produce}.
 *
 * @param partition null unless {@code --keep-partitions} is given
 * @param timestampMs null for the current time
 * @param origin null unless the input states where the record was read
 */
record ProduceRecord(
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers,
    @Nullable Integer partition,
    @Nullable Long timestampMs,
    @Nullable Origin origin) {

  record Origin(String topic, int partition) {}

  ProduceRecord(byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    this(key, value, headers, null, null, null);
  }

  /** Returns the approximate size of the key, the value and the headers. */
  long sizeBytes() {
    return length(key)
        + length(value)
        + headers.stream().mapToLong(it -> it.key().length() + length(it.value())).sum();
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /** A header; Kafka's implementation is not public API. */
  record NamedValue(String key, byte @Nullable [] bytes) implements Header {
    @Override
    public byte @Nullable [] value() {
      return bytes;
    }
  }
}

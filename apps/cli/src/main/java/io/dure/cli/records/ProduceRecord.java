package io.dure.cli.records;

import io.dure.contract.TopicContract;
import io.dure.search.SearchedRecord.RecordHeader;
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
    @Nullable Origin origin,
    @Nullable Line line) {
  record Origin(String topic, int partition) {}

  /** The position in a CSV file, whose lines have other numbers than its records. */
  record Line(String label, long number) {
    @Override
    public String toString() {
      return label + number;
    }
  }

  ProduceRecord(
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      @Nullable Integer partition,
      @Nullable Long timestampMs,
      @Nullable Origin origin) {
    this(key, value, headers, partition, timestampMs, origin, null);
  }

  ProduceRecord(byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    this(key, value, headers, null, null, null);
  }

  ProduceRecord at(String label, long number) {
    return new ProduceRecord(
        key, value, headers, partition, timestampMs, origin, new Line(label, number));
  }

  /** Returns the record for a check that does not need its partition. */
  TopicContract.Candidate candidate(long nowMs) {
    return new TopicContract.Candidate(
        -1,
        nowMs,
        key,
        value,
        headers.stream().map(it -> new RecordHeader(it.key(), it.value())).toList());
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

package io.dure.cli.records;

import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** A record from the input of {@code dure produce}. The producer chooses what is null here. */
record ProduceRecord(
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers,
    @Nullable Integer partition,
    @Nullable Long timestampMs) {

  /** A header; Kafka's implementation is not public API. */
  record NamedValue(String key, byte @Nullable [] bytes) implements Header {
    @Override
    public byte @Nullable [] value() {
      return bytes;
    }
  }
}

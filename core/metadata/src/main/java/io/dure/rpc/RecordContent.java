package io.dure.rpc;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The exact key, value and headers of a record. An empty {@link Optional} is Kafka's null. The
 * buffers must not be modified.
 */
public record RecordContent(
    Optional<ByteBuffer> key, Optional<ByteBuffer> value, List<Header> headers) {
  /** A record header. Names may repeat. */
  public record Header(String key, Optional<ByteBuffer> value) {}

  public RecordContent {
    headers = List.copyOf(headers);
  }

  /** Returns the approximate size of the record in a batch. */
  public long sizeBytes() {
    return size(key)
        + size(value)
        + headers.stream().mapToLong(each -> 2 + each.key().length() + size(each.value())).sum();
  }

  private static long size(Optional<ByteBuffer> bytes) {
    return bytes.map(ByteBuffer::remaining).orElse(0);
  }
}

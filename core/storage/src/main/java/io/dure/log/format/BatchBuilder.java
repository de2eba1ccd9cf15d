package io.dure.log.format;

import io.dure.base.Check;
import io.dure.log.PartitionLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Builds an uncompressed batch (magic 2) for partitions that the broker itself writes to. Add
 * records, then call {@link #build}; {@link PartitionLog#appendAsLeader} assigns the batch's
 * offsets and epoch.
 */
public final class BatchBuilder {
  private static final int INITIAL_CAPACITY = 256;

  private ByteBuffer bytes =
      ByteBuffer.allocate(INITIAL_CAPACITY).position(BatchFormat.HEADER_BYTES);
  private int count;
  private long baseTimestamp;
  private long maxTimestamp = -1;

  /** Adds a record; an empty value is a tombstone. */
  public BatchBuilder add(Optional<byte[]> key, Optional<byte[]> value, long timestampMs) {
    return add(key, value, List.of(), timestampMs);
  }

  /** Adds a record with headers; an empty value is a tombstone. */
  public BatchBuilder add(
      Optional<byte[]> key,
      Optional<byte[]> value,
      List<LogRecord.Header> headers,
      long timestampMs) {
    if (count == 0) {
      baseTimestamp = timestampMs;
    }
    maxTimestamp = Math.max(maxTimestamp, timestampMs);
    long timestampDelta = timestampMs - baseTimestamp;
    int body =
        1
            + varintSize(timestampDelta)
            + varintSize(count)
            + sizeOf(key)
            + sizeOf(value)
            + varintSize(headers.size());
    for (LogRecord.Header header : headers) {
      body += sizeOf(name(header)) + sizeOf(header.value());
    }
    ensureCapacity(varintSize(body) + body);
    putVarint(body);
    bytes.put((byte) 0);
    putVarint(timestampDelta);
    putVarint(count);
    put(key);
    put(value);
    putVarint(headers.size());
    for (LogRecord.Header header : headers) {
      put(name(header));
      put(header.value());
    }
    count++;
    return this;
  }

  /** Adds a record with a key; an empty value is a tombstone. */
  public BatchBuilder add(byte[] key, Optional<byte[]> value, long timestampMs) {
    return add(Optional.of(key), value, timestampMs);
  }

  /** Returns the batch, ready to be appended. The builder cannot be used again. */
  public ByteBuffer build() {
    return build(0, BatchFormat.NO_PRODUCER, (short) -1, -1);
  }

  /** Builds a transactional batch. */
  public ByteBuffer buildTransactional(long producerId, short producerEpoch, int baseSequence) {
    return build(BatchFormat.TRANSACTIONAL, producerId, producerEpoch, baseSequence);
  }

  /** Builds a transaction marker. */
  ByteBuffer buildMarker(long producerId, short producerEpoch, int baseSequence) {
    return build(
        BatchFormat.TRANSACTIONAL | BatchFormat.CONTROL, producerId, producerEpoch, baseSequence);
  }

  /** Builds a batch for an idempotent producer. */
  public ByteBuffer buildIdempotent(long producerId, short producerEpoch, int baseSequence) {
    return build(0, producerId, producerEpoch, baseSequence);
  }

  private ByteBuffer build(int attributes, long producerId, short producerEpoch, int baseSequence) {
    Check.that(count > 0, "a batch must contain at least one record");
    ByteBuffer batch = bytes.flip();
    batch.putLong(0, 0);
    batch.putInt(8, batch.limit() - 12);
    batch.putInt(12, -1);
    batch.put(16, (byte) 2);
    batch.putShort(21, (short) attributes);
    batch.putInt(23, count - 1);
    batch.putLong(27, baseTimestamp);
    batch.putLong(35, maxTimestamp);
    batch.putLong(43, producerId);
    batch.putShort(51, producerEpoch);
    batch.putInt(53, baseSequence);
    batch.putInt(57, count);
    BatchFormat.writeCrc(batch, 0);
    return batch;
  }

  private static Optional<byte[]> name(LogRecord.Header header) {
    return Optional.of(header.key().getBytes(StandardCharsets.UTF_8));
  }

  private static int sizeOf(Optional<byte[]> field) {
    return field.map(f -> varintSize(f.length) + f.length).orElse(varintSize(-1));
  }

  private void put(Optional<byte[]> field) {
    putVarint(field.map(f -> f.length).orElse(-1));
    field.ifPresent(f -> bytes.put(f));
  }

  /**
   * Writes a zigzag varint: seven bits per byte, low bits first. The encoding is the same for 32
   * and 64 bit fields.
   */
  private void putVarint(long value) {
    long rest = (value << 1) ^ (value >> 63);
    while ((rest & ~0x7FL) != 0) {
      bytes.put((byte) ((rest & 0x7F) | 0x80));
      rest >>>= 7;
    }
    bytes.put((byte) rest);
  }

  private static int varintSize(long value) {
    long zigzag = (value << 1) ^ (value >> 63);
    return Math.max(1, (70 - Long.numberOfLeadingZeros(zigzag)) / 7);
  }

  private void ensureCapacity(int more) {
    if (bytes.remaining() < more) {
      int used = bytes.position();
      int room = Math.max(bytes.capacity() * 2, used + more);
      bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), room)).position(used);
    }
  }
}

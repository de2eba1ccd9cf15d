package io.dure.log.format;

import static org.apache.kafka.common.utils.internals.ByteUtils.sizeOfVarlong;
import static org.apache.kafka.common.utils.internals.ByteUtils.writeVarlong;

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
            + sizeOfVarlong(timestampDelta)
            + sizeOfVarlong(count)
            + sizeOf(key)
            + sizeOf(value)
            + sizeOfVarlong(headers.size());
    for (LogRecord.Header header : headers) {
      body += sizeOf(name(header)) + sizeOf(header.value());
    }
    ensureCapacity(sizeOfVarlong(body) + body);
    writeVarlong(body, bytes);
    bytes.put((byte) 0);
    writeVarlong(timestampDelta, bytes);
    writeVarlong(count, bytes);
    put(key);
    put(value);
    writeVarlong(headers.size(), bytes);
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
    return field.map(f -> sizeOfVarlong(f.length) + f.length).orElse(sizeOfVarlong(-1));
  }

  private void put(Optional<byte[]> field) {
    writeVarlong(field.map(f -> f.length).orElse(-1), bytes);
    field.ifPresent(f -> bytes.put(f));
  }

  private void ensureCapacity(int more) {
    if (bytes.remaining() < more) {
      int used = bytes.position();
      int room = Math.max(bytes.capacity() * 2, used + more);
      bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), room)).position(used);
    }
  }
}

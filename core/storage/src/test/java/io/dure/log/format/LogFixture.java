package io.dure.log.format;

import io.dure.log.FlushTicket;
import io.dure.log.PartitionLog;
import io.dure.log.segment.LogSlice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Builds record batches for tests. */
public final class LogFixture {
  private LogFixture() {}

  public static ByteBuffer batch(int records, int valueBytes, long timestampMs) {
    var builder = new BatchBuilder();
    for (int i = 0; i < records; i++) {
      byte[] value = new byte[valueBytes];
      java.util.Arrays.fill(value, (byte) (timestampMs + i));
      builder.add(("k" + i).getBytes(StandardCharsets.UTF_8), Optional.of(value), timestampMs + i);
    }
    return builder.build();
  }

  /** Returns a batch of an idempotent producer. */
  public static ByteBuffer batch(
      int records, long producerId, int producerEpoch, int baseSequence) {
    return idempotent(batch(records, 10, 1_000), producerId, producerEpoch, baseSequence);
  }

  /** Attributes the batch to an idempotent producer, and returns it. */
  public static ByteBuffer idempotent(
      ByteBuffer batch, long producerId, int producerEpoch, int baseSequence) {
    batch.putLong(43, producerId);
    batch.putShort(51, (short) producerEpoch);
    batch.putInt(53, baseSequence);
    BatchFormat.writeCrc(batch, 0);
    return batch;
  }

  /** Marks the batch as transactional. */
  public static void transactional(
      ByteBuffer batch, long producerId, int producerEpoch, int baseSequence) {
    batch.putShort(21, (short) (batch.getShort(21) | BatchFormat.TRANSACTIONAL));
    batch.putLong(43, producerId);
    batch.putShort(51, (short) producerEpoch);
    batch.putInt(53, baseSequence);
    BatchFormat.writeCrc(batch, 0);
  }

  static byte[] bytes(BatchSpan span) {
    byte[] bytes = new byte[span.sizeBytes()];
    span.bytes().duplicate().get(bytes);
    return bytes;
  }

  static byte[] bytes(LogSlice slice) {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.file().read(slice.position(), bytes);
    return bytes.array();
  }

  public static void flush(PartitionLog log) {
    FlushTicket ticket = log.beginFlush();
    ticket.run();
    log.flushed(ticket);
  }
}

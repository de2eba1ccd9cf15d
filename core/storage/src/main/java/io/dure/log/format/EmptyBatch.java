package io.dure.log.format;

import java.nio.ByteBuffer;

/**
 * A batch without records that covers offsets whose records were removed by compaction. It ensures
 * that a log has no gaps: every batch starts where the previous batch ends, so reads, replication
 * and recovery need no special handling for compaction. {@code ConsumerBatches} decides which of
 * them consumers receive. It has no producer ID, so empty batches within an epoch can be split and
 * merged.
 */
public final class EmptyBatch {
  /**
   * The maximum number of offsets that an empty batch covers. A longer range requires several
   * batches.
   */
  public static final int MAX_OFFSETS = 1 << 28;

  private static final long NO_TIMESTAMP = -1;

  private EmptyBatch() {}

  /**
   * Returns an empty batch for the offsets from {@code from} (inclusive) to {@code end}
   * (exclusive).
   */
  public static ByteBuffer of(long from, long end, int epoch) {
    return of(from, end, epoch, BatchFormat.HEADER_BYTES);
  }

  /**
   * Returns an empty batch of {@code sizeBytes}, padded with zeros. Clients must never receive it,
   * so it may be used only below the log start offset.
   */
  public static ByteBuffer of(long from, long end, int epoch, int sizeBytes) {
    ByteBuffer batch = ByteBuffer.allocate(sizeBytes);
    batch.putLong(from).putInt(sizeBytes - 12).putInt(epoch);
    batch.put((byte) 2).putInt(0).putShort((short) 0).putInt((int) (end - 1 - from));
    batch.putLong(NO_TIMESTAMP).putLong(NO_TIMESTAMP);
    batch.putLong(BatchFormat.NO_PRODUCER).putShort((short) -1).putInt(-1).putInt(0);
    BatchFormat.writeCrc(batch, 0);
    return batch.rewind();
  }

  public static boolean is(ByteBuffer b, int at) {
    return BatchFormat.count(b, at) == 0
        && BatchFormat.producerId(b, at) == BatchFormat.NO_PRODUCER;
  }

  /**
   * Returns whether the batch is a {@linkplain #of(long, long, int, int) padded} empty batch. A
   * compressed batch is never padded, although its codec may add bytes to an empty body.
   */
  static boolean isPadded(ByteBuffer b, int at) {
    return is(b, at)
        && BatchFormat.codec(b, at) == 0
        && BatchFormat.sizeBytes(b, at) > BatchFormat.HEADER_BYTES;
  }

  /** Shortens the empty batch at {@code at} so that it starts at {@code from} (inclusive). */
  public static void startAt(ByteBuffer b, int at, long from) {
    ByteBuffer rest = of(from, BatchFormat.endOffset(b, at), BatchFormat.leaderEpoch(b, at));
    b.put(at, rest, 0, BatchFormat.HEADER_BYTES);
  }
}

package io.dure.log.format;

import java.nio.ByteBuffer;

/**
 * A batch without records that stands for offsets whose records compaction has dropped. With it a
 * log has no gaps: every batch begins where the one before it ends, so reads, replication and
 * recovery need not know of compaction. Clients get it only where no record follows, see {@code
 * LogReader#readRecords}. It has no producer id, so within one epoch empty batches can be split and
 * merged.
 */
public final class EmptyBatch {
  /** The most offsets that one empty batch stands for; a longer run takes several. */
  public static final int MOST_OFFSETS = 1 << 28;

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
   * Returns an empty batch of {@code sizeBytes}, padded with zeros. Clients must never get it, so
   * it may only stand below the log's start.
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

  /** Shortens the empty batch at {@code at}, so that it begins at {@code from} (inclusive). */
  public static void startAt(ByteBuffer b, int at, long from) {
    ByteBuffer rest = of(from, BatchFormat.endOffset(b, at), BatchFormat.leaderEpoch(b, at));
    b.put(at, rest, 0, BatchFormat.HEADER_BYTES);
  }
}

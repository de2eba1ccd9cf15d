package io.dure.log;

import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;

/**
 * A stretch of a segment that was durable, and is now corrupt or cannot be read.
 *
 * @param segment the base offset of the segment
 * @param version how often the segment had been compacted when the damage was found
 * @param generation how often the log had been cut by then
 * @param position the byte of the file at which the stretch begins
 * @param sizeBytes the length of the stretch
 * @param from the first offset that it held (inclusive)
 * @param end the offset where the next readable batch begins, or the segment ends (exclusive)
 * @param flaw what is wrong, as text for operators
 */
public record Damage(
    long segment,
    int version,
    long generation,
    int position,
    int sizeBytes,
    long from,
    long end,
    String flaw) {
  /** The byte of the file after the stretch. */
  int endPosition() {
    return position + sizeBytes;
  }

  /** Whether the batches are intact, and have the offsets and epochs of this stretch. */
  boolean isCoveredBy(ByteBuffer batches, EpochHistory history) {
    return endOf(from, batches, history) == end;
  }

  /**
   * The end offset (exclusive) of contiguous whole batches that begin at {@code start}; -1 if they
   * do not begin there, or one of them is damaged.
   */
  public static long endOf(long start, ByteBuffer batches) {
    return endOf(start, batches, EpochHistory.EMPTY);
  }

  private static long endOf(long start, ByteBuffer batches, EpochHistory history) {
    long next = start;
    int at = batches.position();
    while (at < batches.limit()) {
      if (!BatchCheck.flaw(batches, at, batches.limit() - at, next, history).isEmpty()) {
        return -1;
      }
      next = BatchFormat.endOffset(batches, at);
      at += (int) BatchFormat.sizeBytes(batches, at);
    }
    return next;
  }
}

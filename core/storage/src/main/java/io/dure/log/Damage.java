package io.dure.log;

import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;

/**
 * A range of a segment that was durable and is now corrupt or unreadable.
 *
 * @param segment the base offset of the segment
 * @param version the number of times the segment had been compacted when the damage was found
 * @param generation the number of times the log had been truncated at that time
 * @param position the file position at which the range starts
 * @param sizeBytes the length of the range
 * @param from the first offset in the range (inclusive)
 * @param end the offset at which the next readable batch starts or the segment ends (exclusive)
 * @param flaw a description of the problem for operators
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
  /** Returns the file position at which the range ends (exclusive). */
  int endPosition() {
    return position + sizeBytes;
  }

  public boolean contains(long offset) {
    return from <= offset && offset < end;
  }

  /** Returns whether the batches are intact and match the offsets and epochs of this range. */
  boolean isCoveredBy(ByteBuffer batches, EpochHistory history) {
    return endOf(from, batches, history) == end;
  }

  /**
   * Returns the end offset (exclusive) of contiguous complete batches that start at {@code start},
   * or -1 if they start elsewhere or any of them is corrupt.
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

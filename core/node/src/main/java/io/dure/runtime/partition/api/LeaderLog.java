package io.dure.runtime.partition.api;

import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;

/**
 * The committed records of a partition that this node leads in an open epoch. A later leader may
 * have committed more. Valid only within the current task of the partition's event loop.
 */
public interface LeaderLog {
  long startOffset();

  /** Returns the first offset on the disk. Earlier ones are in tiered storage. */
  long localStartOffset();

  /** Returns the end offset (exclusive) of the records that a reader sees. */
  long visibleEnd(Isolation isolation);

  default long highWatermark() {
    return visibleEnd(Isolation.READ_UNCOMMITTED);
  }

  /**
   * Reads complete batches, at least one unless {@code offset} is at or after the visible end. They
   * are the batches as stored, so all of them may be empty. Never waits for the device or the
   * store; {@link LogReading} does that for a reader.
   *
   * @param offset between the log start offset and the high watermark, both inclusive
   * @throws io.dure.base.DiskException if the log cannot be read
   */
  ReadOutcome.InLog read(long offset, int maxBytes, Isolation isolation);

  /**
   * Runs a task on the partition's event loop when a read of this task may have another outcome.
   * The task never runs within the call.
   */
  void whenLoaded(ReadOutcome.Loading loading, Runnable wake);

  /** Applies retention, given that no queue needs the records below {@code completed}. */
  void applyRetention(long completed);
}

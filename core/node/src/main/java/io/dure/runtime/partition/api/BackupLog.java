package io.dure.runtime.partition.api;

import io.dure.log.LogView;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.settings.Retention;
import io.dure.metadata.backup.RemoteRange;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A partition that this node leads in an open epoch, as the backup reads it. Valid only within the
 * current task of the partition's event loop.
 */
public interface BackupLog {
  int epoch();

  long highWatermark();

  long lastStable();

  /**
   * Returns an offset below which the replicas have durably deleted the records, so that a failover
   * cannot bring them back, or -1 if too few replicas are in sync.
   */
  long lowWatermark();

  /** Returns the size of the local segments. */
  long sizeBytes();

  boolean isCompacted();

  /**
   * Returns whether compaction may have removed records of a view, also under an earlier policy.
   */
  default boolean mayHaveCompacted(LogView view) {
    return isCompacted() || view.hasCompactedOffsets();
  }

  /**
   * Runs a step that does not wait for the device when it reads this log or its views. If it would
   * have to, it ends with an empty result, and {@code retry} runs later.
   */
  <T> Optional<T> attempt(Supplier<T> step, Runnable retry);

  /** Returns the records as of now. */
  LogView view();

  Retention retention();

  RemoteRange remoteRange();

  /** Returns the end of the segments below {@code limit} that exceed these limits. */
  long expiredEnd(Retention limits, long limit);

  /**
   * Deletes the local records that are in the remote range. Returns false, without deleting any, if
   * the range ends with other records than the log's.
   */
  boolean offload();

  /** Returns whether a new replica waits for the uploaded records to leave the disks. */
  boolean hasWaitingLearner();

  /** Lets the new replicas copy the records that are on the disks. */
  void releaseLearners();

  /** Returns whether the disk is too full to keep the files of a pinned view. */
  boolean isNearlyFull();

  /**
   * See {@link io.dure.log.PartitionLog#abortedIn(long, long, int)}. Omits deleted records and
   * uncommitted markers.
   */
  List<AbortedTxn> abortedIn(long from, long end, int limit);

  /** See {@link Partitions.LedPartition#checkLeadership}. */
  void checkLeadership(Consumer<Boolean> done);

  /** Reports a batch that cannot be read, so that it is repaired. */
  void onDamage(long offset);
}

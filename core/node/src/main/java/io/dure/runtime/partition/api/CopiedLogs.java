package io.dure.runtime.partition.api;

import io.dure.base.PartitionId;
import io.dure.log.settings.CompactionSettings;
import io.dure.model.CopySeal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The interface through which a mirror or a restore writes to the read-only partitions that this
 * node leads, and controls the compaction of their replicas. Callable from any thread. The calls of
 * one thread take effect in order, and each result is delivered exactly once on {@code caller},
 * never inline.
 */
public interface CopiedLogs {
  /** Describes a log. The result is empty unless this node leads {@code epoch} and it is open. */
  void describe(PartitionId partition, int epoch, Executor caller, Consumer<Optional<Tail>> done);

  /**
   * The end of a leader's log.
   *
   * @param start the log start offset, including remote records
   * @param end the log end offset, including uncommitted records
   * @param compactedEnd the offset (exclusive) up to which this replica has been compacted, or 0 if
   *     no such offset is on the disk
   * @param open the transactions that have no marker below {@code end}
   * @param lastBatch empty if the disk has no records, or the batch is damaged
   */
  record Tail(
      long start,
      long committed,
      long end,
      long compactedEnd,
      List<CopySeal.OpenTransaction> open,
      Optional<ByteBuffer> lastBatch) {}

  /**
   * The committed records of a replica, and the settings by which it would compact them.
   *
   * @param end exclusive
   */
  record Compactable(long end, CompactionSettings settings) {}

  /** Describes a local replica, unless it is not compacted or may already compact all records. */
  void compactable(PartitionId partition, Executor caller, Consumer<Optional<Compactable>> done);

  /** Lets a local replica compact these records for as long as it has these settings. */
  void allowCompaction(PartitionId partition, Compactable records);

  /**
   * Appends batches at their own offsets, without the validation that applies to producers.
   *
   * @param batches contiguous, valid batches that start at the log end offset. The log takes
   *     ownership of the buffer, and sets the leader epochs in it
   * @param start the new log start offset, at most the end of the batches. It takes effect as the
   *     records before it are committed
   * @param written receives the reason if the batches were not written
   * @param committed receives whether the batches are known to be committed
   */
  void append(
      PartitionId partition,
      int epoch,
      ByteBuffer batches,
      long start,
      Executor caller,
      Consumer<Optional<String>> written,
      Consumer<Boolean> committed);
}

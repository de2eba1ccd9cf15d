package io.dure.runtime.partition.api;

import io.dure.base.PartitionId;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.TimedOffset;
import io.dure.metadata.backup.RemoteRange;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The records of tiered partitions that are in a bucket. Thread-safe; no method blocks. */
public interface RemoteLogs {
  /** Verified batches, and the aborted transactions that may have records in them. */
  record Batches(LogSlice slice, List<AbortedTxn> aborted) {}

  /**
   * Returns batches from the one that contains the offset. If they have not been downloaded, begins
   * to load them, and returns empty.
   *
   * @param spans the partition's remote records, the last of which ends after the offset
   * @throws io.dure.base.DiskException once for each load that has failed
   */
  Optional<Batches> read(PartitionId id, List<RemoteRange.Span> spans, long offset, int maxBytes);

  /** Runs a task when a read of this offset may have another result. */
  void watch(PartitionId id, long offset, Runnable wake);

  /**
   * Finds the first record with at least this timestamp, or with the largest such timestamp. Its
   * offset is -1 if there is none.
   *
   * @param done receives empty if the bucket has failed
   */
  void find(
      PartitionId id,
      List<RemoteRange.Span> spans,
      long timestampMs,
      boolean isLargest,
      Consumer<Optional<TimedOffset>> done);

  /** Removes the offsets below this one from the partition's range, and reports whether it has. */
  void delete(PartitionId id, int leaderEpoch, long offset, Consumer<Boolean> done);

  /** Returns the offset up to which this broker has last found the partition uploaded, or -1. */
  long uploadedEnd(PartitionId id);
}

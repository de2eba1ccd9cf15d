package io.dure.backup.tier;

import io.dure.backup.core.SeriesRules;
import io.dure.base.PartitionId;
import io.dure.model.BackupFloor;
import io.dure.model.ChunkSeries;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Replaces the series of a formerly compacted partition before its remote range begins. That series
 * may have records that compaction has removed, and its footers may lack their aborted
 * transactions. A tiered topic is not compacted, so any later series equals the log. Confined to
 * the home event loop.
 */
final class CompactedSeries {
  private final Map<PartitionId, ChunkSeries> firstUsable = new HashMap<>();

  /**
   * Requests the replacement of the first series that it is given for a partition, and returns
   * whether this series is a later one.
   */
  boolean ensureReplaced(PartitionId id, ChunkSeries series) {
    ChunkSeries first =
        firstUsable.computeIfAbsent(
            id, _ -> SeriesRules.after(new BackupFloor(series, 0)).series());
    return series.compareTo(first) >= 0;
  }

  /** Returns the floors of a cut, raised above the series that are to be replaced. */
  Map<PartitionId, BackupFloor> raise(Map<PartitionId, BackupFloor> floors) {
    Map<PartitionId, BackupFloor> raised = new LinkedHashMap<>(floors);
    firstUsable.forEach((id, first) -> raised.computeIfPresent(id, (_, it) -> it.atLeast(first)));
    return raised;
  }

  void retainOnly(Set<PartitionId> partitions) {
    firstUsable.keySet().retainAll(partitions);
  }
}

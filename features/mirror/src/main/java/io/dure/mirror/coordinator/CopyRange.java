package io.dure.mirror.coordinator;

import io.dure.base.PartitionId;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.CopySeal;
import io.dure.rpc.CopyProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The committed offsets of a copy, from {@code start} (inclusive) to {@code end} (exclusive).
 *
 * @param lastStable the offset from which a failover may abort records
 * @param sourceEnd the source's end, as read before its groups
 */
record CopyRange(long start, long end, long lastStable, long sourceEnd) {
  static CopyRange of(CopyProgress copy) {
    return new CopyRange(
        copy.start(),
        copy.end(),
        copy.lastStable(),
        Math.max(copy.end(), copy.sourceEnd().orElse(0L)));
  }

  static CopyRange of(CopySeal seal) {
    return new CopyRange(seal.start(), seal.end(), seal.end(), seal.end());
  }

  /** Returns the source's end for each of the partitions that has a range. */
  static Map<SourcePartition, Long> sourceEnds(
      List<MirrorTopics.Partition> partitions, Map<PartitionId, CopyRange> ranges) {
    Map<SourcePartition, Long> ends = new HashMap<>();
    for (MirrorTopics.Partition partition : partitions) {
      CopyRange range = ranges.get(partition.id());
      if (range != null) {
        ends.put(partition.source(), range.sourceEnd());
      }
    }
    return ends;
  }
}

package io.dure.console.node;

import io.dure.base.PartitionId;
import io.dure.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The partitions in their grace period, which starts when they get their first leader. Followers
 * need this time to create their replicas, so ISR changes during it are not events. There is at
 * most one entry per partition. Guarded by the lock of {@link Events}.
 */
final class NewPartitions {
  static final long GRACE_MS = 10_000;

  /** The start of each grace period, oldest first. */
  private final SequencedMap<PartitionId, Long> sinceMs = new LinkedHashMap<>();

  /** Starts the grace period of a new partition, or restarts it if the leader changes during it. */
  void onChange(Optional<PartitionImage> before, PartitionImage now, long nowMs) {
    int epochBefore = before.map(PartitionImage::epoch).orElse(-1);
    if (now.epoch() != epochBefore && (epochBefore < 0 || contains(now.id()))) {
      sinceMs.putLast(now.id(), nowMs);
    }
  }

  boolean contains(PartitionId id) {
    return sinceMs.containsKey(id);
  }

  void remove(PartitionId id) {
    sinceMs.remove(id);
  }

  /** Partitions whose grace periods have ended, the last of them at {@code atMs}. */
  record Expired(long atMs, List<PartitionId> partitions) {}

  /**
   * Removes the partitions whose grace periods have ended, in groups that ended within a second. A
   * grace period also ends if the clock was set back to before its start.
   */
  List<Expired> expire(long nowMs) {
    List<Expired> groups = new ArrayList<>();
    while (!sinceMs.isEmpty() && hasEnded(sinceMs.firstEntry().getValue(), nowMs)) {
      long firstMs = sinceMs.firstEntry().getValue();
      long lastMs = firstMs;
      List<PartitionId> partitions = new ArrayList<>();
      for (Map.Entry<PartitionId, Long> each : sinceMs.entrySet()) {
        if (!hasEnded(each.getValue(), nowMs) || each.getValue() - firstMs >= 1_000) {
          break;
        }
        partitions.add(each.getKey());
        lastMs = each.getValue();
      }
      partitions.forEach(sinceMs::remove);
      groups.add(new Expired(Math.min(nowMs, lastMs + GRACE_MS), partitions));
    }
    return groups;
  }

  private static boolean hasEnded(long startMs, long nowMs) {
    return nowMs < startMs || nowMs - startMs >= GRACE_MS;
  }
}

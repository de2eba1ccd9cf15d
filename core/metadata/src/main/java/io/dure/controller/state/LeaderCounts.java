package io.dure.controller.state;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.HashMap;
import java.util.Map;

/**
 * The number of partitions that each broker leads. Includes appointments of the current step that
 * are not appended yet, so that elections that complete together spread their leaders.
 */
final class LeaderCounts {
  private final Map<PartitionId, NodeId> leaders = new HashMap<>();
  private final Map<NodeId, Integer> counts = new HashMap<>();

  void add(PartitionImage partition) {
    partition.leader().ifPresent(leader -> put(partition.id(), leader));
  }

  /** Counts a record. It may be passed twice: when it is enqueued and when it is appended. */
  void on(MetadataRecord record) {
    if (record instanceof MetadataRecord.LeaderAppointed appointed) {
      put(appointed.partition(), appointed.leader());
    } else if (record instanceof MetadataRecord.LeaderLost lost) {
      remove(lost.partition());
    }
  }

  private void put(PartitionId partition, NodeId leader) {
    remove(partition);
    leaders.put(partition, leader);
    counts.merge(leader, 1, Integer::sum);
  }

  void remove(PartitionId partition) {
    NodeId before = leaders.remove(partition);
    if (before != null) {
      counts.merge(before, -1, Integer::sum);
    }
  }

  int of(NodeId broker) {
    return counts.getOrDefault(broker, 0);
  }
}

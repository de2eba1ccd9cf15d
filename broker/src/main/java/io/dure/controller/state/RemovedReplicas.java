package io.dure.controller.state;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The replicas that were removed from nodes since this controller began. A node that is removed
 * deletes its replica and forgets its promises once it sees the record. If it becomes a member
 * again, an answer from before, perhaps still in flight, says nothing about its new replica. This
 * is not stored in the log: what earlier controllers removed is known to every node that has seen
 * everything they wrote.
 */
final class RemovedReplicas {
  private record Member(PartitionId partition, NodeId node) {}

  private final BrokerLoads loads;
  private final long begunAt;
  private final Map<Member, Long> droppedAt = new HashMap<>();

  /**
   * @param begunAt end (exclusive) of the metadata log when this controller began
   */
  RemovedReplicas(BrokerLoads loads, long begunAt) {
    this.loads = loads;
    this.begunAt = begunAt;
  }

  /**
   * The offset (exclusive) up to which {@code node} must have seen the metadata, so that its
   * replica of the partition is the current one.
   */
  long since(PartitionId partition, NodeId node) {
    return droppedAt.isEmpty()
        ? begunAt
        : droppedAt.getOrDefault(new Member(partition, node), begunAt);
  }

  void changed(List<MetadataRecord> records, ClusterImage before, ClusterImage after) {
    Set<PartitionId> touched = new HashSet<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.LeaderAppointed r) {
        touched.add(r.partition());
      } else if (record instanceof MetadataRecord.EpochOpened r) {
        touched.add(r.partition());
      } else if (record instanceof MetadataRecord.TargetSet r) {
        touched.add(r.partition());
      } else if (record instanceof MetadataRecord.TopicDeleted r && !droppedAt.isEmpty()) {
        droppedAt.keySet().removeIf(member -> member.partition().topic().equals(r.topic()));
      }
    }
    for (PartitionId id : touched) {
      Optional<PartitionImage> now = after.partition(id);
      before
          .partition(id)
          .filter(old -> now.isPresent() && !old.members().equals(now.get().members()))
          .ifPresent(old -> changed(old, now.orElseThrow(), after.endOffset()));
    }
  }

  private void changed(PartitionImage before, PartitionImage after, long endOffset) {
    loads.remove(before);
    loads.add(after);
    for (NodeId node : before.members()) {
      if (!after.hasMember(node)) {
        droppedAt.put(new Member(after.id(), node), endOffset);
      }
    }
  }
}

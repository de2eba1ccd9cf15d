package io.dure.controller.state;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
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
 * The replicas that were removed from nodes since this controller became active. A removed node
 * deletes its replica and discards its promises once it sees the record. If it becomes a member
 * again, an earlier response, possibly still in flight, implies nothing about its new replica. This
 * state is not stored in the log: removals by earlier controllers are known to every node that has
 * seen all of their records.
 */
final class RemovedReplicas {
  private record Member(PartitionId partition, NodeId node) {}

  private final BrokerLoads loads;
  private final long activationOffset;
  private final Map<TopicId, Map<Member, Long>> droppedAt = new HashMap<>();

  /**
   * @param activationOffset the end offset (exclusive) of the metadata log when this controller
   *     became active
   */
  RemovedReplicas(BrokerLoads loads, long activationOffset) {
    this.loads = loads;
    this.activationOffset = activationOffset;
  }

  /**
   * Returns the offset (exclusive) up to which {@code node} must have seen the metadata for its
   * replica of the partition to be the current one.
   */
  long since(PartitionId partition, NodeId node) {
    return droppedAt.isEmpty()
        ? activationOffset
        : droppedAt
            .getOrDefault(partition.topic(), Map.of())
            .getOrDefault(new Member(partition, node), activationOffset);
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
      } else if (record instanceof MetadataRecord.TopicDeleted r) {
        droppedAt.remove(r.topic());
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
        droppedAt
            .computeIfAbsent(after.id().topic(), _ -> new HashMap<>())
            .put(new Member(after.id(), node), endOffset);
      }
    }
  }
}

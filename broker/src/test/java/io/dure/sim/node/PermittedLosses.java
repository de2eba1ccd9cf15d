package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.runtime.partition.NodeProbe;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Partitions that a person has go on though too few of their replicas are left. What the next
 * leader of such a partition does not hold is lost, and taken out of what counts as committed;
 * everything else has to stay, and all that this leader holds becomes committed.
 */
final class PermittedLosses {
  private final CommittedLogs committed;
  private final Set<PartitionId> permitted = new HashSet<>();
  private final Map<PartitionId, Long> least = new HashMap<>();

  /** What the leader held when it was appointed: it has to be committed in the end. */
  private final Map<PartitionId, Long> held = new HashMap<>();

  /** The newest epoch before which something was lost. */
  private final Map<PartitionId, Integer> epochs = new HashMap<>();

  /** What the recovery command has shown of the replicas before it did anything. */
  private final Map<PartitionId, Map<NodeId, RecoveryCommand.Copy>> shown = new HashMap<>();

  PermittedLosses(CommittedLogs committed) {
    this.committed = committed;
  }

  /** Until an epoch of the partition is open, its leaders may lack what was committed. */
  void permit(PartitionId partition) {
    permitted.add(partition);
  }

  /** As above, but not what is before {@code kept}. */
  void permit(PartitionId partition, long kept) {
    permitted.add(partition);
    least.put(partition, kept);
  }

  /** Where that begins which may be lost. */
  long least(PartitionId partition) {
    return least.getOrDefault(partition, 0L);
  }

  void shown(PartitionId partition, Map<NodeId, RecoveryCommand.Copy> copies) {
    shown.put(partition, Map.copyOf(copies));
  }

  /** The shown replica that is more advanced than this one; empty: there is none. */
  Optional<NodeId> moreAdvanced(PartitionId partition, NodeId leader) {
    Map<NodeId, RecoveryCommand.Copy> copies = shown.getOrDefault(partition, Map.of());
    RecoveryCommand.Copy chosen = copies.get(leader);
    return chosen == null
        ? Optional.empty()
        : copies.entrySet().stream()
            .filter(each -> RecoveryCommand.Copy.ADVANCED.compare(each.getValue(), chosen) > 0)
            .map(Map.Entry::getKey)
            .findFirst();
  }

  boolean isPermitted(PartitionId partition) {
    return permitted.contains(partition);
  }

  /** An epoch is open, so that nothing may be lost from now on. */
  void opened(PartitionId partition) {
    permitted.remove(partition);
    least.remove(partition);
  }

  /**
   * Whether the replica has not followed any leader since the loss: what it takes for committed
   * says nothing.
   */
  boolean isOfBefore(NodeProbe.Replica replica) {
    int epoch = epochs.getOrDefault(replica.partition(), -1);
    return replica.ledEpoch() < 0 && replica.joinedEpoch() < epoch;
  }

  /** Partitions of which less is committed than the leader held that they went on with. */
  List<PartitionId> notKept() {
    return held.entrySet().stream()
        .filter(each -> committed.of(each.getKey()).end() < each.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Where what was committed ends for this new leader of a partition that may lose something. */
  long keptBy(NodeProbe.Replica leader) {
    CommittedLogs.Log truth = committed.of(leader.partition());
    epochs.put(leader.partition(), leader.ledEpoch());
    held.put(leader.partition(), leader.log().endOffset());
    return sameUpTo(leader.log(), truth);
  }

  private static long sameUpTo(PartitionLog log, CommittedLogs.Log truth) {
    long end = Math.min(log.endOffset(), truth.end());
    long start = Math.min(end, log.history().start());
    try {
      for (Batch batch : Batch.of(log, start, end)) {
        if (truth.differs(batch).isPresent()) {
          return batch.base();
        }
      }
    } catch (DiskException e) {
      return end; // what is damaged there comes from the other replicas, or is found to differ
    }
    return end;
  }
}

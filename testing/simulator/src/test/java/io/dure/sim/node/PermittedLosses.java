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
 * The partitions that an operator forces to continue although too few replicas remain. Records that
 * the next leader of such a partition lacks are lost and removed from the committed log. All other
 * records must remain, and all records of that leader must become committed.
 */
final class PermittedLosses {
  private final CommittedLogs committed;
  private final Set<PartitionId> permitted = new HashSet<>();
  private final Map<PartitionId, Long> minKeptEnd = new HashMap<>();

  /**
   * The leader's log end offset when it was appointed. All of these records must eventually be
   * committed.
   */
  private final Map<PartitionId, Long> leaderEnds = new HashMap<>();

  /** The newest epoch before which data was lost. */
  private final Map<PartitionId, Integer> epochs = new HashMap<>();

  /** The replica states that the recovery command reported before it changed anything. */
  private final Map<PartitionId, Map<NodeId, RecoveryCommand.ReplicaInfo>> reported =
      new HashMap<>();

  PermittedLosses(CommittedLogs committed) {
    this.committed = committed;
  }

  /** Allows the partition's leaders to lack committed records until an epoch is open. */
  void permit(PartitionId partition) {
    permitted.add(partition);
  }

  /** Like {@link #permit(PartitionId)}, but the records before {@code kept} must remain. */
  void permit(PartitionId partition, long kept) {
    permitted.add(partition);
    minKeptEnd.put(partition, kept);
  }

  /** Returns the first offset that may be lost. */
  long minKeptEnd(PartitionId partition) {
    return minKeptEnd.getOrDefault(partition, 0L);
  }

  void reported(PartitionId partition, Map<NodeId, RecoveryCommand.ReplicaInfo> replicas) {
    reported.put(partition, Map.copyOf(replicas));
  }

  /** Returns a reported replica that is more advanced than this one, if any. */
  Optional<NodeId> moreAdvanced(PartitionId partition, NodeId leader) {
    Map<NodeId, RecoveryCommand.ReplicaInfo> replicas = reported.getOrDefault(partition, Map.of());
    RecoveryCommand.ReplicaInfo chosen = replicas.get(leader);
    return chosen == null
        ? Optional.empty()
        : replicas.entrySet().stream()
            .filter(
                each -> RecoveryCommand.ReplicaInfo.ADVANCED.compare(each.getValue(), chosen) > 0)
            .map(Map.Entry::getKey)
            .findFirst();
  }

  boolean isPermitted(PartitionId partition) {
    return permitted.contains(partition);
  }

  /** Records that an epoch is open, so no more data may be lost. */
  void opened(PartitionId partition) {
    permitted.remove(partition);
    minKeptEnd.remove(partition);
  }

  /**
   * Returns true if the replica has not followed a leader since the loss, so its high watermark is
   * meaningless.
   */
  boolean predatesLoss(NodeProbe.Replica replica) {
    int epoch = epochs.getOrDefault(replica.partition(), -1);
    return replica.ledEpoch() < 0 && replica.joinedEpoch() < epoch;
  }

  /**
   * Returns the partitions whose committed end is below the log end offset of their recovered
   * leader.
   */
  List<PartitionId> notFullyCommitted() {
    return leaderEnds.entrySet().stream()
        .filter(each -> committed.of(each.getKey()).end() < each.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns the end of the committed records that this new leader has kept, for a partition that
   * may lose data.
   */
  long keptBy(NodeProbe.Replica leader) {
    CommittedLogs.Log committedLog = committed.of(leader.partition());
    epochs.put(leader.partition(), leader.ledEpoch());
    leaderEnds.put(leader.partition(), leader.log().endOffset());
    return commonEnd(leader.log(), committedLog);
  }

  private static long commonEnd(PartitionLog log, CommittedLogs.Log committedLog) {
    long end = Math.min(log.endOffset(), committedLog.end());
    long start = Math.min(end, log.history().start());
    try {
      for (Batch batch : Batch.of(log, start, end)) {
        if (committedLog.findMismatch(batch).isPresent()) {
          return batch.base();
        }
      }
    } catch (DiskException e) {
      return end; // corrupt records are repaired from other replicas, or detected as a mismatch
      // later
    }
    return end;
  }
}

package io.dure.quorum;

import io.dure.base.NodeId;
import io.dure.replication.ReplicaState;
import java.util.Optional;

/**
 * A voter's durable state, stored next to the metadata log. {@code epoch} and {@code joinedEpoch}
 * are as in {@link io.dure.replication.ReplicaState}; {@code votedFor} is the candidate that it
 * voted for in {@code epoch}.
 */
public record QuorumState(int epoch, int joinedEpoch, Optional<NodeId> votedFor) {
  public static final QuorumState INITIAL = new QuorumState(-1, -1, Optional.empty());

  /** The state of a voter that has lost its log, its promises and its votes. */
  public static final QuorumState UNKNOWN =
      new QuorumState(-1, ReplicaState.INCOMPLETE, Optional.empty());

  /** Returns this state for a voter whose log may lack records that it has acknowledged. */
  public QuorumState incomplete() {
    return new QuorumState(epoch, ReplicaState.INCOMPLETE, votedFor);
  }

  public boolean isIncomplete() {
    return joinedEpoch == ReplicaState.INCOMPLETE;
  }

  boolean hasLostPromises() {
    return epoch < 0 && joinedEpoch == ReplicaState.INCOMPLETE;
  }
}

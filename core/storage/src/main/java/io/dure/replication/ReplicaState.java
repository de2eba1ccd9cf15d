package io.dure.replication;

import io.dure.base.JoinedEpoch;

/**
 * The state that a replica stores durably next to its log.
 *
 * @param epoch the newest epoch seen; older epochs are rejected
 * @param joinedEpoch the last epoch whose leader's log this replica has matched and stored durably;
 *     -1 if none; for an incomplete replica see {@link JoinedEpoch}
 */
public record ReplicaState(int epoch, int joinedEpoch) {
  /**
   * The joined epoch of a replica that may lack records that it has acknowledged, because its disk
   * has lost data. The replica is excluded from elections and commits until it has joined an epoch
   * again.
   */
  public static final int INCOMPLETE = JoinedEpoch.INCOMPLETE;

  public static final ReplicaState INITIAL = new ReplicaState(-1, -1);

  public boolean isIncomplete() {
    return JoinedEpoch.isIncomplete(joinedEpoch);
  }

  /**
   * Returns this state with the replica marked as incomplete, with no information about the
   * remaining records.
   */
  public ReplicaState incomplete() {
    return new ReplicaState(epoch, INCOMPLETE);
  }

  /**
   * Returns this state with the replica marked as incomplete because only the tail of its log may
   * be lost. The epoch that it had joined still indicates its position.
   */
  public ReplicaState withLostTail() {
    return isIncomplete() ? this : new ReplicaState(epoch, JoinedEpoch.ofIncomplete(joinedEpoch));
  }
}

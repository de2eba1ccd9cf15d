package io.dure.replication;

import io.dure.base.JoinedEpoch;

/**
 * The state that a replica stores durably beside its log.
 *
 * @param epoch the newest epoch seen; older ones are refused
 * @param joinedEpoch the last epoch whose leader's log this replica has matched and holds durably;
 *     -1 if there is none; for an incomplete replica see {@link JoinedEpoch}
 */
public record ReplicaState(int epoch, int joinedEpoch) {
  /**
   * Joined epoch of a replica that may hold less than it has acknowledged, because its disk has
   * lost something. The replica counts in no election and no commit until it has joined an epoch
   * again.
   */
  public static final int INCOMPLETE = JoinedEpoch.INCOMPLETE;

  public static final ReplicaState INITIAL = new ReplicaState(-1, -1);

  public boolean isIncomplete() {
    return JoinedEpoch.isIncomplete(joinedEpoch);
  }

  /** This state with the replica marked as incomplete; nothing is known of what is left. */
  public ReplicaState incomplete() {
    return new ReplicaState(epoch, INCOMPLETE);
  }

  /**
   * This state with the replica marked as incomplete because only the end of its log may be lost.
   * The epoch that it had joined still tells how far it is.
   */
  public ReplicaState withoutEnd() {
    return isIncomplete() ? this : new ReplicaState(epoch, JoinedEpoch.ofIncomplete(joinedEpoch));
  }
}

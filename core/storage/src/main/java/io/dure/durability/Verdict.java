package io.dure.durability;

import io.dure.replication.ReplicaState;

/** Whether a replica still has all records that it has acknowledged. */
public enum Verdict {
  /** The replica has all acknowledged records. */
  COMPLETE,
  /**
   * There is no evidence of a loss, but after an unclean shutdown some losses leave no evidence. An
   * election with a bare majority waits for another replica.
   */
  UNVERIFIED,
  /**
   * The newest records may be lost. The replica is excluded from elections and commits, but its
   * joined epoch still ranks it in an election that accepts a loss.
   */
  TAIL_LOST,
  /** Any record may be lost. The replica is excluded from elections and commits. */
  INCOMPLETE;

  /** Returns whether the replica is excluded from elections and commits until it has caught up. */
  public boolean excludes() {
    return this == TAIL_LOST || this == INCOMPLETE;
  }

  /** Returns the state with which the replica starts. */
  public ReplicaState applyTo(ReplicaState stored) {
    return switch (this) {
      case COMPLETE, UNVERIFIED -> stored;
      case TAIL_LOST -> stored.withLostTail();
      case INCOMPLETE -> stored.incomplete();
    };
  }
}

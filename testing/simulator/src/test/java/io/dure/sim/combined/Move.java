package io.dure.sim.combined;

/** The events that move partitions to other brokers, or the applications to another cluster. */
enum Move {
  /** The leader of a partition is killed, loses power or freezes. */
  CRASH,
  /** All faults of the network, the processes and the disks occur, also in a standby. */
  FAULTS,
  /** The clusters, which have begun at an earlier {@code dure.version}, get the highest. */
  FINALIZATION,
  REASSIGNMENT,
  /** A topic is deleted, and the deletion is undone. */
  UNDELETION,
  /** The store is unavailable while a queue's leader restarts. */
  OUTAGE,
  RESTORE,
  PROMOTION,
  FAILOVER;

  boolean needsStandby() {
    return this == PROMOTION || this == FAILOVER;
  }

  boolean changesCluster() {
    return this == RESTORE || needsStandby();
  }
}

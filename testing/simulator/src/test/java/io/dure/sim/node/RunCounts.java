package io.dure.sim.node;

/** The event counters of a run. */
final class RunCounts {
  long committed;
  long acknowledged;
  long elections;
  long truncations;
  long kills;
  long shutdowns;
  long powerLosses;
  long failedFlushes;
  long failedReplicas;
  long freezes;
  long blockedLinks;
  long breaks;
  long topics;
  long reads;
  long deletions;
  long reassignments;
  long brokerStateChanges;
  long aclChanges;
  long restores;
  long compactions;
  long voterChanges;
  long damagedDisks;
  long damagedStops;
  long recoveries;
  long metadataRecoveries;
}

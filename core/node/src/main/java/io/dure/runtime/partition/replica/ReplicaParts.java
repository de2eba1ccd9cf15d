package io.dure.runtime.partition.replica;

import io.dure.replication.Replica;
import io.dure.runtime.host.CompletenessReporter;
import io.dure.runtime.host.GroupCommitLog;

/** The components of one replica that exist for as long as it is open. */
record ReplicaParts(
    ReplicaServices services,
    Replica replica,
    GroupCommitLog groupCommitLog,
    CompletenessReporter completeness,
    PartitionState partition,
    LeaderStateReporter leaderState,
    LogStartOffset start,
    ReplicaAssurance assurance,
    PartitionLoad load) {}

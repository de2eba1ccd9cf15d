package io.dure.runtime.states;

import io.dure.base.Disk;
import io.dure.base.PartitionId;
import io.dure.quorum.QuorumState;

/**
 * What {@code replica-states} records about the metadata replica of a stopped node.
 *
 * @param minEnd see {@link ReplicaStates#minEnd}
 * @param stoppedCleanly see {@link ReplicaStates#stoppedCleanly}
 */
public record StoredQuorumState(QuorumState quorum, long minEnd, boolean stoppedCleanly) {
  /** Reads the state. Unlike {@link ReplicaStates#open}, this keeps a clean shutdown valid. */
  public static StoredQuorumState read(Disk disk) {
    StateRecovery found = UnreadableFileRewrite.opening(disk, () -> StateRecovery.read(disk));
    return new StoredQuorumState(
        found.table().quorum().orElse(QuorumState.INITIAL),
        found.table().durableEnd(PartitionId.METADATA),
        found.stoppedCleanly());
  }
}

package io.dure.runtime.states;

import io.dure.base.PartitionId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import java.util.UUID;

/** One change to the {@link StateTable}, as stored in {@code replica-states}. */
sealed interface StateEntry {
  /** The state of a partition's replica. */
  record Replica(PartitionId partition, ReplicaState state) implements StateEntry {}

  /** The state of this node's metadata quorum member. */
  record Quorum(QuorumState state) implements StateEntry {}

  /** Records that the partition's log is durable and committed below {@code end}. */
  record DurableEnd(PartitionId partition, long end) implements StateEntry {}

  /** Removes the state and the durable end offset of a partition or of the metadata log. */
  record Removed(PartitionId partition) implements StateEntry {}

  /**
   * A process of this node.
   *
   * @param number the sequence number of the process; later processes have higher numbers
   */
  record Started(UUID process, int number) implements StateEntry {}

  /** The last entry of a process that shut down cleanly. */
  record Closed(UUID process) implements StateEntry {}

  /** The offset in the metadata log at which the newest process is registered. */
  record Registered(long offset) implements StateEntry {}

  /** Whether there may be incomplete replicas that have no entry yet. */
  record InDoubt(boolean value) implements StateEntry {}
}

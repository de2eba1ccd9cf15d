package io.dure.runtime.storage;

import io.dure.base.PartitionId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import java.util.UUID;

/** One change to the {@link StateTable}, as {@code replica-states} stores it. */
sealed interface StateEntry {
  /** The state of a partition's replica. */
  record Replica(PartitionId partition, ReplicaState state) implements StateEntry {}

  /** The state of this node's member of the metadata quorum. */
  record Quorum(QuorumState state) implements StateEntry {}

  /** Everything below {@code end} is durable in the partition's log, and committed. */
  record DurableEnd(PartitionId partition, long end) implements StateEntry {}

  /** Removes the state and the durable end of a partition, or of the metadata log. */
  record Removed(PartitionId partition) implements StateEntry {}

  /**
   * A process of this node.
   *
   * @param number orders the processes; a later one has a higher number
   */
  record Started(UUID process, int number) implements StateEntry {}

  /** The last entry of a process that shut down in order. */
  record Closed(UUID process) implements StateEntry {}

  /** The offset in the metadata log at which the newest process is registered. */
  record Registered(long offset) implements StateEntry {}

  /** Whether incomplete replicas may exist that have no entry yet. */
  record InDoubt(boolean value) implements StateEntry {}
}

package io.dure.replication;

import io.dure.base.NodeId;
import java.util.Optional;

/** The role of a replica in its epoch. */
public sealed interface Role {
  /**
   * The leader of the epoch is unknown, or is an earlier process of this node, which this process
   * must not replace.
   */
  record Unattached() implements Role {}

  /** Waits for the Begin of {@code leader}. */
  record Following(NodeId leader) implements Role {}

  /**
   * The log ends before the leader's log starts, or shares no epoch with it, so it cannot be
   * continued. It is kept until the leader's ResetLog arrives.
   */
  record AwaitingReset(NodeId leader, long startEnd) implements Role {}

  /**
   * The log is a prefix of the leader's, and is continued with the records that the leader sends.
   *
   * @param startEnd the leader's log end offset (exclusive) when it sent the first Begin. The
   *     follower joins the epoch once it has stored everything below that offset durably.
   */
  record Copying(NodeId leader, long startEnd) implements Role {}

  /** This replica appends the records of the epoch and replicates them. */
  record Leading(Leadership leadership) implements Role {}

  /** Returns the leader of the epoch, as far as the replica {@code self} knows it in this role. */
  default Optional<NodeId> knownLeader(NodeId self) {
    return switch (this) {
      case Unattached() -> Optional.empty();
      case Following(NodeId leader) -> Optional.of(leader);
      case AwaitingReset(NodeId leader, long _) -> Optional.of(leader);
      case Copying(NodeId leader, long _) -> Optional.of(leader);
      case Leading _ -> Optional.of(self);
    };
  }
}

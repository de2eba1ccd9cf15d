package io.dure.replication;

import io.dure.base.NodeId;

/** The role of a replica in its epoch. */
public sealed interface Role {
  /**
   * The leader of the epoch is not known, or it is an earlier process of this node, which this
   * process must not replace.
   */
  record Unattached() implements Role {}

  /** Waits for the Begin of {@code leader}. */
  record Following(NodeId leader) implements Role {}

  /**
   * The log ends before the leader's starts, or shares no epoch with it, so it cannot be continued.
   * It is kept until the leader's ResetLog comes.
   */
  record AwaitingReset(NodeId leader, long startEnd) implements Role {}

  /**
   * The log is a prefix of the leader's, and is continued with the records that the leader sends.
   *
   * @param startEnd the end (exclusive) of the leader's log when it sent the first Begin. The
   *     follower joins the epoch once it durably holds everything below it.
   */
  record Copying(NodeId leader, long startEnd) implements Role {}

  /** This replica appends the records of the epoch and replicates them. */
  record Leading(Leadership leadership) implements Role {}
}

package io.dure.sim.node;

import io.dure.base.PartitionId;
import io.dure.log.format.EpochHistory;
import io.dure.runtime.partition.NodeProbe;
import java.util.List;

/** An event at a node, reported to the invariants. The metadata log counts as a partition. */
sealed interface NodeFact {
  PartitionId partition();

  /**
   * The replica's log was opened.
   *
   * @param damaged whether the node's disk has ever lost durable data
   */
  record LogOpened(
      NodeIncarnation incarnation,
      PartitionId partition,
      boolean damaged,
      NodeProbe.Replica replica)
      implements NodeFact {}

  /**
   * The state of a replica after a turn in which it had not joined its epoch.
   *
   * @param joinedEnd its log end offset when it last was joined to an epoch in this incarnation, or
   *     0
   */
  record Joining(
      NodeIncarnation incarnation, PartitionId partition, long joinedEnd, NodeProbe.Replica replica)
      implements NodeFact {}

  /** The replica has become the leader of a new epoch. */
  record BecameLeader(
      NodeIncarnation incarnation, PartitionId partition, int epoch, NodeProbe.Replica replica)
      implements NodeFact {}

  /**
   * The high watermark of a replica changed during a turn.
   *
   * @param batches the batches between the old and the new value that are in the replica's log
   */
  record HighWatermarkMoved(
      NodeIncarnation incarnation,
      PartitionId partition,
      long before,
      long now,
      NodeProbe.Replica replica,
      List<Batch> batches)
      implements NodeFact {}

  /** The replica's log was truncated during a turn. */
  record Truncated(
      NodeIncarnation incarnation,
      PartitionId partition,
      long highWatermark,
      NodeProbe.Replica replica)
      implements NodeFact {}

  /** A batch is being acknowledged to its producer. */
  record Acknowledged(NodeIncarnation incarnation, PartitionId partition, long base, int contentCrc)
      implements NodeFact {}

  /**
   * The start of a replica's log advanced to {@code start}; {@code before} is the log before this
   * turn.
   */
  record Dropped(
      NodeIncarnation incarnation, PartitionId partition, EpochHistory before, long start)
      implements NodeFact {}

  /** The deletion of all records below the low watermark is being acknowledged. */
  record Deleted(NodeIncarnation incarnation, PartitionId partition, long lowWatermark)
      implements NodeFact {}

  /**
   * An operator has forced a partition to continue with a replica that lacks the committed records
   * from {@code end} on.
   *
   * @param start the log start offset known to that replica
   */
  record Lost(NodeIncarnation incarnation, PartitionId partition, long end, long start)
      implements NodeFact {}

  /** A consumer received these batches. */
  record Read(NodeIncarnation incarnation, PartitionId partition, List<Batch> batches)
      implements NodeFact {}

  /**
   * The end offset of a partition is being returned to a consumer.
   *
   * @param before the largest offset returned to any consumer before this request
   */
  record EndOffsetReturned(
      NodeIncarnation incarnation, PartitionId partition, long before, long end)
      implements NodeFact {}

  /**
   * A broker allowed or denied reading a topic.
   *
   * @param expected the expected decision: the one acknowledged earlier, or made by another broker
   *     with older metadata
   */
  record AccessDecided(
      NodeIncarnation incarnation,
      PartitionId partition,
      String topic,
      boolean allowed,
      boolean expected)
      implements NodeFact {}
}

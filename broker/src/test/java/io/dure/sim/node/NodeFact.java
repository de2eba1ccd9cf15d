package io.dure.sim.node;

import io.dure.base.PartitionId;
import io.dure.log.format.EpochHistory;
import io.dure.runtime.partition.NodeProbe;
import java.util.List;

/** What happened at a node, as the invariants are told; the metadata log is a partition, too. */
sealed interface NodeFact {
  PartitionId partition();

  /**
   * The replica's log was opened.
   *
   * @param damaged whether the node's disk has ever lost something that was durable
   */
  record Found(Life life, PartitionId partition, boolean damaged, NodeProbe.Replica replica)
      implements NodeFact {}

  /**
   * The replica after a turn in which it had not joined its epoch.
   *
   * @param joinedEnd where its log ended when it last had joined one in this life, or 0
   */
  record Joining(Life life, PartitionId partition, long joinedEnd, NodeProbe.Replica replica)
      implements NodeFact {}

  /** The replica leads another epoch from now on. */
  record Led(Life life, PartitionId partition, int epoch, NodeProbe.Replica replica)
      implements NodeFact {}

  /**
   * The high watermark of a replica, after a turn in which it changed.
   *
   * @param batches those between the two, as far as they are in the replica's log
   */
  record Moved(
      Life life,
      PartitionId partition,
      long before,
      long now,
      NodeProbe.Replica replica,
      List<Batch> batches)
      implements NodeFact {}

  /** The replica's log after a turn in which something was cut from it. */
  record Cut(Life life, PartitionId partition, long highWatermark, NodeProbe.Replica replica)
      implements NodeFact {}

  /** A producer is being told that its batch is committed. */
  record Acknowledged(Life life, PartitionId partition, long base, int contentCrc)
      implements NodeFact {}

  /** A replica's log, {@code before} until this turn, starts at {@code start} now. */
  record Dropped(Life life, PartitionId partition, EpochHistory before, long start)
      implements NodeFact {}

  /** Somebody is being told that everything below is deleted for good. */
  record Deleted(Life life, PartitionId partition, long lowWatermark) implements NodeFact {}

  /**
   * A partition goes on with a replica that lacks everything committed from {@code end} on, because
   * a person said so.
   *
   * @param start before it all is deleted as far as that replica knows
   */
  record Lost(Life life, PartitionId partition, long end, long start) implements NodeFact {}

  /** A consumer was given these batches. */
  record Read(Life life, PartitionId partition, List<Batch> batches) implements NodeFact {}

  /**
   * A reader is being told where the partition ends.
   *
   * @param before the largest answer that anybody had been given when this reader asked
   */
  record EndTold(Life life, PartitionId partition, long before, long end) implements NodeFact {}

  /**
   * A broker would let a client read a topic, or not.
   *
   * @param wanted what was acknowledged before, or what another broker decided by older metadata
   */
  record Decided(Life life, PartitionId partition, String topic, boolean allowed, boolean wanted)
      implements NodeFact {}
}

package io.dure.sim.node;

import io.dure.base.PartitionId;
import io.dure.sim.Invariant;
import io.dure.sim.node.NodeFact.Acknowledged;
import io.dure.sim.node.NodeFact.HighWatermarkMoved;
import io.dure.sim.node.NodeFact.Joining;
import io.dure.sim.node.NodeFact.LogOpened;
import io.dure.sim.node.NodeFact.Truncated;
import java.util.Optional;

/** The invariants of what the replicas' disks and journals contain. */
final class DurabilityInvariants {
  private DurabilityInvariants() {}

  /**
   * Truncated records cannot be restored from the journal. Incomplete replicas are exempt, because
   * they replicate their log again.
   */
  static final class TruncatedNeverReappears implements Invariant<NodeFact> {
    private final DurabilityChecker durability;

    TruncatedNeverReappears(DurabilityChecker durability) {
      this.durability = durability;
    }

    @Override
    public String name() {
      return "truncated records cannot reappear";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (!(fact
              instanceof
              Truncated(NodeIncarnation incarnation, PartitionId partition, var _, var replica))
          || replica.lacks().isPresent()
          || replica.durablyJoined() < 0) {
        return Optional.empty();
      }
      long last = durability.lastJournaled(incarnation.node(), partition, replica.directory());
      return last < replica.log().endOffset()
          ? Optional.empty()
          : Optional.of(
              "%s truncated to %d, but its journal has offset %d"
                  .formatted(incarnation, replica.log().endOffset(), last));
    }
  }

  /**
   * A kill or a power loss never makes a replica consider itself damaged. It would be excluded from
   * elections and commits, and one more fault could make its partition unavailable.
   */
  static final class LossRequiresDamage implements Invariant<NodeFact> {
    @Override
    public String name() {
      return "a log lacks records only after damage";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      return fact
                  instanceof
                  LogOpened(NodeIncarnation incarnation, var _, boolean damaged, var replica)
              && !damaged
          ? replica.lacks().map(why -> incarnation + ": " + why)
          : Optional.empty();
    }
  }

  /**
   * After all machines have rebooted, the replica with the newest joined epoch becomes the leader.
   * It must have the records that it replicated to join that epoch, which other replicas had
   * flushed long before.
   */
  static final class JoinsWithFlushedRecords implements Invariant<NodeFact> {
    @Override
    public String name() {
      return "records replicated to join an epoch count only when flushed";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      return fact
                  instanceof
                  Joining(NodeIncarnation incarnation, var _, long joinedEnd, var replica)
              && replica.heldEnd() > Math.max(joinedEnd, replica.log().flushedEnd())
          ? Optional.of(
              "%s counts %d records, but only %d are flushed"
                  .formatted(incarnation, replica.heldEnd(), replica.log().flushedEnd()))
          : Optional.empty();
    }
  }

  /**
   * A batch is durable on a quorum when a leader commits it and when it is acknowledged to a
   * producer.
   */
  static final class CommittedIsDurableOnQuorum implements Invariant<NodeFact> {
    private final DurabilityChecker durability;

    CommittedIsDurableOnQuorum(DurabilityChecker durability) {
      this.durability = durability;
    }

    @Override
    public String name() {
      return "committed records are durable on a majority";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (fact instanceof Acknowledged(var _, PartitionId partition, long base, int crc)) {
        return durability.findShortfall(partition, base, crc);
      }
      if (!(fact
              instanceof
              HighWatermarkMoved(var _, var partition, var _, var _, var replica, var batches))
          || replica.ledEpoch() < 0) {
        return Optional.empty();
      }
      return batches.stream()
          .flatMap(
              each -> durability.findShortfall(partition, each.base(), each.contentCrc()).stream())
          .findFirst();
    }
  }
}

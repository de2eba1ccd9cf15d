package io.dure.sim.node;

import io.dure.base.PartitionId;
import io.dure.sim.Invariant;
import io.dure.sim.node.NodeFact.AccessDecided;
import io.dure.sim.node.NodeFact.Acknowledged;
import io.dure.sim.node.NodeFact.Deleted;
import io.dure.sim.node.NodeFact.EndOffsetReturned;
import io.dure.sim.node.NodeFact.HighWatermarkMoved;
import io.dure.sim.node.NodeFact.Lost;
import io.dure.sim.node.NodeFact.Read;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The invariants of what producers, consumers and administrators observe. */
final class ClientInvariants {
  private ClientInvariants() {}

  /** Each producer's batches are committed once, and in the order of their sequence numbers. */
  static final class ProducersInOrder implements Invariant<NodeFact> {
    private record Producer(PartitionId partition, long id) {}

    private final CommittedLogs committed;
    private final Map<PartitionId, Long> seen = new HashMap<>();
    private final Map<Producer, Integer> next = new HashMap<>();

    /**
     * Producers whose records were all lost. A leader treats them as new and accepts any sequence
     * number.
     */
    private final Set<Producer> forgotten = new HashSet<>();

    ProducersInOrder(CommittedLogs committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "a producer's records are neither duplicated nor reordered";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (fact instanceof Lost(var _, PartitionId partition, long end, long _)) {
        lost(partition, end);
      }
      if (!(fact
          instanceof
          HighWatermarkMoved(
              NodeIncarnation incarnation,
              PartitionId partition,
              var _,
              var _,
              var _,
              var all))) {
        return Optional.empty();
      }
      if (committed.of(partition).isCopied()) {
        return Optional.empty();
      }
      long from = seen.getOrDefault(partition, 0L);
      for (Batch batch : all) {
        // Transaction markers have a producer, but no sequence number.
        if (batch.base() < from || batch.producer() < 0 || batch.sequence() < 0) {
          continue;
        }
        Producer producer = new Producer(partition, batch.producer());
        int expected = next.getOrDefault(producer, 0);
        boolean unseen = committed.of(partition).mayBeUnseen(batch.base() - 1);
        if (batch.sequence() != expected
            && !(unseen && batch.sequence() > expected)
            && !forgotten.contains(producer)) {
          return Optional.of(
              "%s: %s, expected sequence %d".formatted(incarnation, batch, expected));
        }
        forgotten.remove(producer);
        next.put(producer, batch.sequence() + batch.count());
      }
      seen.put(partition, committed.of(partition).end());
      return Optional.empty();
    }

    private void lost(PartitionId partition, long end) {
      seen.computeIfPresent(partition, (_, until) -> Math.min(until, end));
      next.keySet().stream()
          .filter(each -> each.partition.equals(partition))
          .forEach(forgotten::add);
      next.keySet().removeIf(each -> each.partition.equals(partition));
      for (Batch batch : committed.of(partition).all()) {
        Producer producer = new Producer(partition, batch.producer());
        forgotten.remove(producer);
        next.put(producer, batch.sequence() + batch.count());
      }
    }
  }

  /**
   * An acknowledged batch is committed at the acknowledged offset. Checked at the end of the turn
   * that acknowledged it.
   */
  static final class AcknowledgedIsCommitted implements Invariant<NodeFact> {
    private final CommittedLogs committed;
    private final List<Acknowledged> open = new ArrayList<>();

    AcknowledgedIsCommitted(CommittedLogs committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "acknowledged records are committed";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (fact instanceof Acknowledged told) {
        open.add(told);
      }
      if (fact instanceof Lost(var _, PartitionId partition, long end, long _)) {
        open.removeIf(told -> told.partition().equals(partition) && told.base() >= end);
      }
      Optional<String> wrong = Optional.empty();
      for (Acknowledged told : open) {
        if (told.partition().equals(fact.partition())
            && committed.of(told.partition()).end() > told.base()
            && !committed.of(told.partition()).mayBeUnseen(told.base())
            && committed
                .of(told.partition())
                .at(told.base())
                .filter(batch -> batch.contentCrc() == told.contentCrc())
                .isEmpty()) {
          wrong = Optional.of("%s differs from the committed batch at that offset".formatted(told));
        }
      }
      open.removeIf(told -> committed.of(told.partition()).end() > told.base());
      return wrong;
    }

    /** Returns the acknowledgments whose commit was never observed. */
    List<Acknowledged> open() {
      return List.copyOf(open);
    }
  }

  /**
   * A leader with an open epoch never serves records whose deletion was acknowledged, unless it was
   * paused and does not know the epoch of that acknowledgment.
   */
  static final class DeletedStaysDeleted implements Invariant<NodeFact> {
    private final Map<PartitionId, Long> deleted = new HashMap<>();
    private final Map<PartitionId, Integer> openEpochs = new HashMap<>();

    @Override
    public String name() {
      return "deleted records stay deleted";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (fact instanceof Deleted(var _, PartitionId partition, long lowWatermark)) {
        deleted.merge(partition, lowWatermark, Math::max);
      }
      if (fact instanceof Lost(var _, PartitionId partition, long _, long start)) {
        deleted.computeIfPresent(partition, (_, offset) -> Math.min(offset, start));
      }
      return fact
                  instanceof
                  HighWatermarkMoved(
                      NodeIncarnation incarnation,
                      var partition,
                      var _,
                      var _,
                      var replica,
                      var _)
              && replica.open()
              && openEpochs.merge(partition, replica.epoch(), Math::max) == replica.epoch()
              && replica.log().startOffset() < deleted.getOrDefault(partition, 0L)
          ? Optional.of(
              "%s starts at %d, but records were deleted up to %d"
                  .formatted(incarnation, replica.log().startOffset(), deleted.get(partition)))
          : Optional.empty();
    }
  }

  /**
   * A request for the end offset never returns less than an earlier response did, regardless of the
   * node that serves it.
   */
  static final class EndOffsetIsMonotonic implements Invariant<NodeFact> {
    @Override
    public String name() {
      return "the end offset seen by consumers never decreases";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      return fact
                  instanceof
                  EndOffsetReturned(NodeIncarnation incarnation, var _, long before, long end)
              && end < before
          ? Optional.of(
              "%s returns %d, but %d was returned before the request"
                  .formatted(incarnation, end, before))
          : Optional.empty();
    }
  }

  /** A revoked permission stays revoked, and a granted permission is effective. */
  static final class AcknowledgedAclsAreEnforced implements Invariant<NodeFact> {
    @Override
    public String name() {
      return "brokers enforce the acknowledged ACLs";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      return fact
                  instanceof
                  AccessDecided(
                      NodeIncarnation incarnation,
                      var _,
                      String topic,
                      boolean allowed,
                      boolean wanted)
              && allowed != wanted
          ? Optional.of(
              "%s %s reading %s, which was %s"
                  .formatted(
                      incarnation,
                      allowed ? "allows" : "denies",
                      topic,
                      wanted ? "allowed" : "denied"))
          : Optional.empty();
    }
  }

  /** Consumers receive only committed records. */
  static final class ReadIsCommitted implements Invariant<NodeFact> {
    private final CommittedLogs committed;

    ReadIsCommitted(CommittedLogs committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "consumers read only committed records";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      return fact
              instanceof
              Read(NodeIncarnation incarnation, PartitionId partition, List<Batch> batches)
          ? batches.stream()
              .flatMap(batch -> committed.of(partition).findMismatch(batch).stream())
              .findFirst()
              .map(wrong -> incarnation + " served: " + wrong)
          : Optional.empty();
    }
  }
}

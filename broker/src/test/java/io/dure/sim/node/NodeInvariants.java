package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.format.EpochHistory;
import io.dure.sim.Invariant;
import io.dure.sim.node.NodeFact.AccessDecided;
import io.dure.sim.node.NodeFact.Acknowledged;
import io.dure.sim.node.NodeFact.BecameLeader;
import io.dure.sim.node.NodeFact.Deleted;
import io.dure.sim.node.NodeFact.Dropped;
import io.dure.sim.node.NodeFact.EndOffsetReturned;
import io.dure.sim.node.NodeFact.HighWatermarkMoved;
import io.dure.sim.node.NodeFact.Joining;
import io.dure.sim.node.NodeFact.LogOpened;
import io.dure.sim.node.NodeFact.Lost;
import io.dure.sim.node.NodeFact.Read;
import io.dure.sim.node.NodeFact.Truncated;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The conditions that must always be true for complete nodes. */
final class NodeInvariants {
  private NodeInvariants() {}

  static List<Invariant<NodeFact>> all(CommittedLogs committed, DurabilityChecker durability) {
    return List.of(
        new OneLeaderPerEpoch(),
        new LeaderCompleteness(committed),
        new HighWatermarkIsMonotonic(),
        new CommittedIsNeverTruncated(),
        new TruncatedNeverReappears(durability),
        new LossRequiresDamage(),
        new JoinsWithFlushedRecords(),
        new CommittedIsDurableOnQuorum(durability),
        new CommittedNeverChanges(committed),
        new OffsetsWithoutGaps(committed),
        new ProducersInOrder(committed),
        new AcknowledgedIsCommitted(committed),
        new ReadIsCommitted(committed),
        new DeletedStaysDeleted(),
        new DroppedWasCommitted(committed),
        new EndOffsetIsMonotonic(),
        new AcknowledgedAclsAreEnforced());
  }

  /** An epoch is led by one incarnation of one node, which becomes its leader only once. */
  static final class OneLeaderPerEpoch implements Invariant<NodeFact> {
    private record PartitionEpoch(PartitionId partition, int epoch) {}

    private final Map<PartitionEpoch, NodeIncarnation> leaders = new HashMap<>();

    @Override
    public String name() {
      return "one leader incarnation per epoch";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (!(fact
          instanceof
          BecameLeader(NodeIncarnation incarnation, PartitionId partition, int epoch, var _))) {
        return Optional.empty();
      }
      NodeIncarnation before = leaders.put(new PartitionEpoch(partition, epoch), incarnation);
      return before == null
          ? Optional.empty()
          : Optional.of("epoch %d led by %s, then by %s".formatted(epoch, before, incarnation));
    }
  }

  /** A leader has all records that were committed in earlier epochs. */
  static final class LeaderCompleteness implements Invariant<NodeFact> {
    private final CommittedLogs committed;

    LeaderCompleteness(CommittedLogs committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "a new leader has all committed records";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (!(fact
          instanceof
          BecameLeader(
              NodeIncarnation incarnation,
              PartitionId partition,
              int epoch,
              var replica))) {
        return Optional.empty();
      }
      CommittedLogs.Log truth = committed.of(partition);
      long end = truth.endBefore(epoch);
      if (replica.log().endOffset() < end) {
        return Optional.of(
            "%s leads epoch %d from offset %d, but %d records were committed"
                .formatted(incarnation, epoch, replica.log().endOffset(), end));
      }
      try {
        long start = Math.min(end, replica.log().history().start());
        return Batch.of(replica.log(), start, end).stream()
            .flatMap(batch -> truth.findMismatch(batch).stream())
            .findFirst();
      } catch (DiskException e) {
        // Corrupt records are repaired from other replicas; the final check compares all replicas.
        return e.isCorrupt()
            ? Optional.empty()
            : Optional.of("%s cannot read its log: %s".formatted(incarnation, e.getMessage()));
      }
    }
  }

  /** The high watermark never decreases within an incarnation. */
  static final class HighWatermarkIsMonotonic implements Invariant<NodeFact> {
    @Override
    public String name() {
      return "the high watermark never decreases";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      return fact
                  instanceof
                  HighWatermarkMoved(var incarnation, var _, long before, long now, var _, var _)
              && now < before
          ? Optional.of("%s: from %d to %d".formatted(incarnation, before, now))
          : Optional.empty();
    }
  }

  /** A replica never truncates its log below its high watermark. */
  static final class CommittedIsNeverTruncated implements Invariant<NodeFact> {
    @Override
    public String name() {
      return "no truncation below the high watermark";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      return fact
                  instanceof
                  Truncated(NodeIncarnation incarnation, var _, long highWatermark, var replica)
              && replica.log().endOffset() < highWatermark
          ? Optional.of(
              "%s truncated to %d, but its high watermark is %d"
                  .formatted(incarnation, replica.log().endOffset(), highWatermark))
          : Optional.empty();
    }
  }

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

  /**
   * Once the bytes at an offset are committed on any replica, they are the same on all replicas,
   * permanently.
   */
  static final class CommittedNeverChanges implements Invariant<NodeFact> {
    private final CommittedLogs committed;

    CommittedNeverChanges(CommittedLogs committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "the committed prefix never changes";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (!(fact
          instanceof
          HighWatermarkMoved(
              NodeIncarnation incarnation,
              var partition,
              var _,
              var _,
              var replica,
              var all))) {
        return Optional.empty();
      }
      for (Batch batch : all) {
        Optional<String> wrong = committed.of(partition).add(batch, replica.epoch());
        if (wrong.isPresent()) {
          return Optional.of(incarnation + ": " + wrong.get());
        }
      }
      return Optional.empty();
    }
  }

  /**
   * Every batch starts where the previous one ends, and every offset has a record unless it was
   * compacted. In a compacted log the high watermark may be inside a batch, which is not read yet.
   */
  static final class OffsetsWithoutGaps implements Invariant<NodeFact> {
    private final CommittedLogs committed;

    OffsetsWithoutGaps(CommittedLogs committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "offsets have no gaps";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (!(fact
          instanceof
          HighWatermarkMoved(
              NodeIncarnation incarnation,
              var of,
              var _,
              long now,
              var _,
              var batches))) {
        return Optional.empty();
      }
      for (int i = 0; i < batches.size(); i++) {
        Batch batch = batches.get(i);
        long next = i + 1 < batches.size() ? batches.get(i + 1).base() : now;
        boolean whole =
            batch.count() == batch.end() - batch.base()
                || committed.of(of).isCompacted()
                || (committed.of(of).isCopied() && batch.isPlaceholder());
        boolean cut = next == now && batch.end() < now && committed.of(of).isCompacted();
        if ((batch.end() != next && !cut) || !whole) {
          return Optional.of("%s: %s, then offset %d".formatted(incarnation, batch, next));
        }
      }
      return Optional.empty();
    }
  }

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

  /** A replica removes only committed records from the start of its log. */
  static final class DroppedWasCommitted implements Invariant<NodeFact> {
    private final CommittedLogs committed;

    DroppedWasCommitted(CommittedLogs committed) {
      this.committed = committed;
    }

    @Override
    public String name() {
      return "only committed records are removed from the log start";
    }

    @Override
    public Optional<String> check(NodeFact fact) {
      if (!(fact
              instanceof
              Dropped(NodeIncarnation incarnation, var partition, EpochHistory before, long start))
          || before.end() < start) {
        return Optional.empty();
      }
      CommittedLogs.Log truth = committed.of(partition);
      int epoch = before.epochAt(start - 1);
      boolean same =
          truth.mayBeUnseen(start - 1)
              || start <= truth.end()
                  && truth.at(truth.floor(start - 1)).filter(b -> b.epoch() == epoch).isPresent();
      return same
          ? Optional.empty()
          : Optional.of(
              "%s removes all records before %d, the last of which has epoch %d"
                  .formatted(incarnation, start, epoch));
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

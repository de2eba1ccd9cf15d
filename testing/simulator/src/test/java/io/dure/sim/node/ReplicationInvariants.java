package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.format.EpochHistory;
import io.dure.sim.Invariant;
import io.dure.sim.node.NodeFact.BecameLeader;
import io.dure.sim.node.NodeFact.Dropped;
import io.dure.sim.node.NodeFact.HighWatermarkMoved;
import io.dure.sim.node.NodeFact.Truncated;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The invariants of leaders, high watermarks and the committed prefix of each log. */
final class ReplicationInvariants {
  private ReplicationInvariants() {}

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
              || (start <= truth.end()
                  && truth.at(truth.floor(start - 1)).filter(b -> b.epoch() == epoch).isPresent());
      return same
          ? Optional.empty()
          : Optional.of(
              "%s removes all records before %d, the last of which has epoch %d"
                  .formatted(incarnation, start, epoch));
    }
  }
}

package io.dure.sim.mirror;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.metadata.MirroredPartition;
import io.dure.model.CopySeal;
import io.dure.model.MirrorPhase;
import io.dure.runtime.partition.NodeProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The committed batches of a mirrored partition. Each is checked when a replica first commits it.
 */
final class CopiedLog {
  private static final int READ_BYTES = 1 << 20;

  final PartitionId id;
  final Copies.Topic topic;
  final SourceLog original;

  /** The producers whose transactions a failover has aborted. */
  final List<Long> aborted = new ArrayList<>();

  private final Coverage coverage;
  private final List<LogBatch> batches = new ArrayList<>();
  private final Transactions transactions = new Transactions();
  private MirroredPartition state = MirroredPartition.INITIAL;
  private Optional<CopySeal> seal = Optional.empty();
  private Optional<SourceLog.Written> lastCopied = Optional.empty();
  private long origin;
  private long start;
  private long readEnd;
  private long cleanedEnd;
  private long committedEnd;

  /** The end of the batches that were committed and deleted within one turn, and so never seen. */
  private long unseenEnd;

  CopiedLog(PartitionId id, Copies.Topic topic, Coverage coverage) {
    this.id = id;
    this.topic = topic;
    this.original = topic.original.logs.get(id.index());
    this.coverage = coverage;
  }

  MirroredPartition state() {
    return state;
  }

  /** Returns the seal of the current or the completed switch. */
  Optional<CopySeal> seal() {
    return seal;
  }

  /** Returns the highest log start offset of any replica. */
  long start() {
    return start;
  }

  long committedEnd() {
    return committedEnd;
  }

  boolean hasUnseenBatches() {
    return unseenEnd > 0;
  }

  List<LogBatch> batches() {
    return batches;
  }

  Transactions transactions() {
    return transactions;
  }

  /** Returns true unless the copy has a visible batch that the source has taken back. */
  boolean isPrefixOf(List<LogBatch> lineage, long sourceStart) {
    return lastCopied
        .map(it -> it.batch.end() <= sourceStart || lineage.contains(it.batch))
        .orElse(true);
  }

  void onState(MirroredPartition next, long step) {
    if (next.stop().isPresent() && !next.stop().equals(state.stop())) {
      coverage.count(StopRules.check(this, next.stop().get()));
    }
    next.origin().filter(it -> it != origin).ifPresent(it -> onOrigin(it, next));
    Optional<CopySeal> current =
        topic.isWritable()
            ? next.seal()
            : next.sealIn(step).filter(_ -> !topic.state.phase().isCopying());
    if (current.isPresent()
        && !next.seal().map(CopySeal::step).equals(state.seal().map(CopySeal::step))) {
      require(
          current.get().end() == committedEnd, "a seal is at the committed end", current::toString);
    }
    state = next;
    seal = current;
  }

  private void onOrigin(long next, MirroredPartition stored) {
    require(
        next <= original.start(),
        "nothing is skipped without a stop",
        () -> "copying begins at " + next);
    if (committedEnd > 0) {
      boolean counted = stored.skipped().filter(it -> it.lastEnd() == next).isPresent();
      require(
          topic.maySkip || counted,
          "nothing is skipped without a stop or a report",
          () -> "copying continues at " + next);
      coverage.count(Coverage.Case.SKIPPED_RANGES);
    }
    origin = next;
  }

  void inspect(NodeProbe.Replica replica) {
    PartitionLog log = replica.log();
    long end = Math.min(replica.highWatermark(), log.endOffset());
    committedEnd = Math.max(committedEnd, end);
    start = Math.max(start, log.startOffset());
    require(
        topic.isWritable() || start <= original.start(),
        "a copy keeps the records that the source has",
        () -> "it starts at " + start);
    if (!topic.isWritable() && log.cleanedEnd() > Math.max(cleanedEnd, log.startOffset())) {
      cleanedEnd = log.cleanedEnd();
      require(
          cleanedEnd <= topic.original.compactableEnd(original),
          "a copy keeps the records that the source has",
          () ->
              "it is compacted to %d, but the source only to %d"
                  .formatted(cleanedEnd, original.formerlyCompactedEnd));
      coverage.count(Coverage.Case.COMPACTED_COPIES);
    }
    if (end > readEnd && log.history().start() > readEnd) {
      readEnd = Math.min(end, log.history().start());
      unseenEnd = readEnd;
    }
    try {
      while (readEnd < end && log.read(readEnd, READ_BYTES, end).sizeBytes() > 0) {
        for (RecordBatch batch : LogBatch.split(log.readSpan(readEnd, READ_BYTES, end).bytes())) {
          add(
              LogBatch.decode(batch),
              batch.baseOffset() < log.cleanedEnd()
                  ? Optional.empty()
                  : Optional.of(batch.checksum()));
          readEnd = batch.nextOffset();
        }
      }
    } catch (DiskException _) {
      // The disk is damaged. Another replica provides the batches.
    }
    // Producers continue below the origin if a failover has come before the first append.
    long copiedEnd = Math.min(end, seal.map(CopySeal::end).orElse(end));
    require(
        !replica.open() || copiedEnd <= origin || log.startOffset() >= origin,
        "records below the source's start are hidden",
        () -> "the leader starts at %d instead of %d".formatted(log.startOffset(), origin));
  }

  /**
   * @param checksum empty if the replica may have compacted the batch
   */
  private void add(LogBatch batch, Optional<Long> checksum) {
    Optional<SourceLog.Written> written =
        original.writtenAt(batch.timestampMs()).filter(it -> batch.isPartOf(it.batch));
    if (seal.filter(it -> batch.end() > it.end()).isPresent()) {
      addAfterSeal(batch);
    } else if (batch.isPlaceholder()) {
      if (batch.base() >= origin) {
        coverage.count(Coverage.Case.FILLED_GAPS);
      }
    } else if (written.isPresent()) {
      require(
          checksum.map(written.get().checksums::contains).orElse(true),
          "batches are copied unchanged",
          batch::toString);
      addCopied(batch, written.get());
    } else {
      require(
          batch.end() <= origin && isAbort(batch),
          "a copy has only the batches of its original",
          batch::toString);
    }
    batches.add(batch);
    transactions.add(batch);
  }

  private void addCopied(LogBatch batch, SourceLog.Written written) {
    long copiedEnd = lastCopied.map(it -> it.batch.end()).orElse(0L);
    Optional<SourceLog.Written> before = written.previous;
    for (;
        before.filter(it -> it.batch.end() > copiedEnd).isPresent();
        before = before.get().previous) {
      SourceLog.Written skipped = before.get();
      require(
          skipped.cleaned || skipped.batch.end() <= Math.max(origin, unseenEnd),
          "nothing is skipped without a stop",
          () -> "%s is missing before %s".formatted(skipped.batch, batch));
    }
    // Once the source has deleted everything up to the copy's end, nothing shows a truncation.
    require(
        before.equals(lastCopied) || copiedEnd <= original.start(),
        "a copy follows one lineage of the source",
        () -> "%s does not follow %s".formatted(batch, lastCopied.map(it -> it.batch)));
    lastCopied = Optional.of(written);
    coverage.count(Coverage.Case.COPIED_BATCHES);
    if (batch.isControl()) {
      coverage.count(
          batch.isEmpty() ? Coverage.Case.EMPTIED_MARKERS : Coverage.Case.COPIED_MARKERS);
    }
    if (batch.base() < origin) {
      coverage.count(Coverage.Case.STARTS_INSIDE_A_BATCH);
    }
    if (copiedEnd == 0 && origin > Integer.MAX_VALUE) {
      coverage.count(Coverage.Case.STARTS_BEYOND_31_BITS);
    }
  }

  private void addAfterSeal(LogBatch batch) {
    if (topic.state.phase() == MirrorPhase.FAILING_OVER && isAbort(batch)) {
      aborted.add(batch.writer().id());
    } else {
      require(topic.isWritable(), "nothing is appended to a sealed copy", batch::toString);
      require(
          LocalClients.isTheirs(batch), "nothing is copied into a writable topic", batch::toString);
    }
  }

  private static boolean isAbort(LogBatch batch) {
    return batch.marker().filter(it -> !it.commit()).isPresent() && !LocalClients.isTheirs(batch);
  }

  void require(boolean condition, String rule, Supplier<String> details) {
    Rules.require(
        condition,
        rule,
        () -> "%s, whose source is %s: %s".formatted(this, original, details.get()));
  }

  @Override
  public String toString() {
    return "%s-%d(%s) [%d,%d)"
        .formatted(
            topic.state.name(),
            id.index(),
            id.topic().value().toString().substring(0, 4),
            start,
            committedEnd);
  }
}

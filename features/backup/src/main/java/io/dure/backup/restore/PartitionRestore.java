package io.dure.backup.restore;

import io.dure.backup.core.GapRules;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Piece;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.CopySeal;
import io.dure.model.RestoreGap;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.CopiedLogs.Tail;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Fills one partition from a restore point, in one leader epoch. It continues wherever the log
 * ends, so it stores no progress. A log with borrowed records begins after them. Confined to the
 * home event loop.
 */
final class PartitionRestore {
  private static final long COMMIT_POLL_MS = 20;
  private static final int CONCURRENT_LOOKUPS = 8;

  private final BackupServices services;
  private final Downloads downloads;
  private final AppendMemory memory;
  private final PartitionImage partition;
  private final SourcePartition source;
  private long reached;

  /** The end of the last accepted gap that this attempt has found. */
  private long gapEnd;

  PartitionRestore(
      BackupServices services,
      Downloads downloads,
      AppendMemory memory,
      PartitionImage partition,
      SourcePartition source) {
    this.services = services;
    this.downloads = downloads;
    this.memory = memory;
    this.partition = partition;
    this.source = source;
  }

  long copiedOffsets() {
    return Math.clamp(reached, source.start(), Math.max(source.start(), source.end()))
        - source.start();
  }

  boolean hasPassed(RestoreGap gap) {
    return reached > gap.from();
  }

  /** Completes when all records are committed, no transaction is open, and the start is durable. */
  Async<Unit> run() {
    CopiedLogs logs = services.partitions().copiedLogs();
    Async<Optional<Tail>> described =
        (done, _) -> logs.describe(partition.id(), partition.epoch(), services.home(), done);
    return described.then(found -> {
      Tail tail = found.orElseThrow(() -> services.moved(partition.id()));
      reached = tail.end();
      if (tail.end() < source.end()) {
        return advance(tail).then(_ -> run());
      }
      if (!tail.open().isEmpty()) {
        RestoredLog log = logAt(tail, Set.of());
        return log.add(GapRules.markers(tail.open(), Set.of(), Long.MAX_VALUE))
            .then(_ -> log.commit())
            .then(_ -> run());
      }
      return tail.committed() < tail.end()
          ? services.pause(COMMIT_POLL_MS).then(_ -> run())
          : trim();
    });
  }

  private RestoredLog logAt(Tail tail, Set<Long> undecided) {
    return new RestoredLog(services, downloads, memory, partition, tail.end(), undecided);
  }

  /** Passes one gap, or copies up to the next gap or the end of a span. */
  private Async<Unit> advance(Tail tail) {
    long from = Math.max(tail.end(), source.start());
    Optional<Span> span = source.spanFrom(from);
    long next = Math.max(gapEnd, span.map(Span::from).orElse(source.end()));
    return span.isEmpty() || from < next ? skipTo(next, tail) : copy(span.get(), from, tail);
  }

  private Async<Unit> copy(Span span, long from, Tail tail) {
    RestoredLog log = logAt(tail, undecided(tail));
    return downloads
        .forEach(source.series(services, span).asStored(), from, span.end(), it -> add(it, log))
        .recover(e -> log.commit().then(_ -> noteGap(e, span)))
        .then(_ -> log.commit());
  }

  private Async<Unit> add(Piece piece, RestoredLog log) {
    if (piece.from() < log.end()) {
      // For example, an object has returned while its gap was being filled.
      long from = log.end();
      String cause = "No batch starts at offset " + from + ".";
      return downloads
          .run(() -> piece.slice(from, 1).end())
          .map(end -> new UnacceptedGap(new RestoreGap.Found(source.gap(from, end), cause)))
          .then(Async::failure);
    }
    return log.fillTo(piece.from()).then(_ -> log.add(piece)).accept(_ -> reached = log.end());
  }

  private Async<Unit> noteGap(StepException e, Span span) {
    RestoreGap.Found found =
        switch (e) {
          case GapException it -> source.found(it, span);
          case UnacceptedGap it -> it.found();
          default -> throw e;
        };
    gapEnd = UnacceptedGap.pass(found, services.image());
    return Async.DONE;
  }

  private Set<Long> undecided(Tail tail) {
    List<RestoreGap> gaps = new ArrayList<>(source.holes());
    UnacceptedGap.accepted(services.image()).stream()
        .filter(it -> it.isOf(source.topic(), source.id().index()))
        .forEach(gaps::add);
    return GapRules.undecided(tail.open(), gaps, tail.end());
  }

  /** Ends the open transactions within the gap, and fills the rest of it. */
  private Async<Unit> skipTo(long offset, Tail tail) {
    RestoredLog log = logAt(tail, Set.of());
    Set<Long> undecided = undecided(tail);
    Set<Long> committed = new HashSet<>();
    return Async.each(
            tail.open().stream().filter(it -> !undecided.contains(it.producerId())).toList(),
            CONCURRENT_LOOKUPS,
            it -> addIfCommitted(it, committed))
        .then(_ -> log.add(GapRules.markers(tail.open(), committed, offset - tail.end())))
        .then(_ -> log.fillTo(offset))
        .then(_ -> log.commit());
  }

  /**
   * Adds the first offset of a transaction if the footers show that it is committed in the point.
   * They do so only for tiered records, whose transactions had ended before the cut. The footer of
   * another chunk may have been written after the cut, when a transaction that the point lacks had
   * been committed.
   */
  private Async<Unit> addIfCommitted(CopySeal.OpenTransaction txn, Set<Long> committed) {
    long first = txn.firstOffset();
    Optional<Span> span =
        source.remote().stream().filter(it -> it.from() <= first && first < it.end()).findFirst();
    if (span.isEmpty()) {
      return Async.DONE;
    }
    Function<Piece, Async<?>> decide =
        piece -> {
          if (first < piece.lastStable()
              && piece.aborted().stream()
                  .filter(it -> it.producerId() == txn.producerId())
                  .noneMatch(it -> it.firstOffset() <= first && first <= it.lastOffset())) {
            committed.add(first);
          }
          return Async.DONE;
        };
    return downloads
        .forEach(source.series(services, span.get()), first, first + 1, decide)
        .recover(e -> e instanceof GapException ? Async.DONE : Async.failure(e));
  }

  private Async<Unit> trim() {
    PartitionId id = partition.id();
    boolean isBorrowed = !services.image().backup().remoteOf(id).spans().isEmpty();
    if (source.start() == 0 || isBorrowed) {
      return Async.DONE;
    }
    long deadlineMs = services.nowMs() + BackupServices.PEER_TIMEOUT_MS;
    Partitions partitions = services.partitions();
    Async<DeleteOutcome> deleted =
        (done, _) ->
            partitions.deleteRecords(id, source.start(), deadlineMs, services.home(), done);
    return deleted.accept(outcome -> {
      if (outcome instanceof DeleteOutcome.Rejected) {
        throw services.moved(id);
      }
    });
  }
}

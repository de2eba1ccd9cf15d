package io.dure.log;

import io.dure.base.DiskFile;
import io.dure.log.recovery.EpochFile;
import io.dure.log.recovery.LogRecovery;
import io.dure.log.recovery.RecoveryPointFiles;
import io.dure.log.segment.RecoveryPoint;
import io.dure.log.segment.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes a log durable and moves its recovery point: decides what a flush includes, when a new
 * recovery point is due, and what must be on disk before it is valid. Confined to the log's event
 * loop.
 */
final class RecoveryPointManager {
  private static final int DURABLE_CHECKPOINT_EVERY = 16;

  private final LogState body;
  private final RecoveryPointFiles recoveryPointFiles;
  private RecoveryPoint last;

  /** The recovery point that is being made durable, if any. */
  private Optional<RecoveryPoint> flushing = Optional.empty();

  private long durableStart;

  /** The visible start in the recovery point that became durable last. */
  private long startInNewest;

  private boolean startPending;
  private int sinceDurable;
  private long appendedSince;
  private boolean wanted;
  private List<DiskFile> flushAlso = List.of();
  private long namesVersion = 1;
  private long flushedNamesVersion;
  private long epochsVersion;
  private long flushedEpochsVersion;

  RecoveryPointManager(
      LogState body, RecoveryPointFiles recoveryPointFiles, LogRecovery.Result found) {
    this.body = body;
    this.recoveryPointFiles = recoveryPointFiles;
    this.last = found.recoveryPoint();
    this.appendedSince = found.scannedBytes();
  }

  // ---- what is due ----

  void appended(int bytes) {
    appendedSince += bytes;
  }

  /** How many bytes a restart would have to read. */
  long bytesSince() {
    return appendedSince;
  }

  /** Files were created or deleted: the next flush includes their folder. */
  void newNames() {
    namesVersion++;
  }

  /** The epoch file was written: the next flush includes it. */
  void epochsWritten() {
    epochsVersion++;
  }

  private Optional<EpochFile> unflushedEpochFile() {
    return epochsVersion > flushedEpochsVersion ? Optional.of(body.epochFile()) : Optional.empty();
  }

  /**
   * The active segment is about to be closed, and the next one begins at {@code base}. Asks for a
   * durable recovery point past {@code base} soon.
   */
  void rolling(long base, List<DiskFile> indexFiles) {
    encodedProducers()
        .ifPresent(bytes -> {
          body.snapshots().writeAtBase(base, bytes);
          flushAlso(List.of(body.snapshots().open(base)));
        });
    flushAlso(indexFiles);
    namesVersion++;
    wanted = true;
    sinceDurable = DURABLE_CHECKPOINT_EVERY;
  }

  void want() {
    wanted = true;
  }

  /** Has the next flush include a new file, and close it. */
  void flushLater(DiskFile file) {
    flushAlso(List.of(file));
    namesVersion++;
  }

  private void flushAlso(List<DiskFile> files) {
    flushAlso = Stream.concat(flushAlso.stream(), files.stream()).toList();
  }

  // ---- with a flush ----

  FlushTicket beginFlush() {
    List<DiskFile> files = filesToFlush();
    List<DiskFile> passing = new ArrayList<>(flushAlso);
    flushAlso = List.of();
    long flushesCheckpoint = -1;
    if (recoveryPointFiles.wantsFlush()) {
      passing.add(recoveryPointFiles.beginFlush());
      flushesCheckpoint = recoveryPointFiles.flushingSequence();
    }
    List<String> folders = namesVersion > flushedNamesVersion ? foldersUp() : List.of();
    var scope =
        new FlushTicket.Scope(
            body.disk,
            files,
            passing,
            folders,
            namesVersion,
            flushesCheckpoint,
            unflushedEpochFile(),
            epochsVersion);
    long end = body.history().end();
    if (!wanted && appendedSince < body.settings().checkpointBytes()) {
      return new FlushTicket(scope, body.generation(), end, Optional.empty(), Optional.empty());
    }
    wanted = false;
    appendedSince = 0;
    return new FlushTicket(scope, body.generation(), end, Optional.of(here()), encodedProducers());
  }

  private List<DiskFile> filesToFlush() {
    List<DiskFile> files = new ArrayList<>(2);
    if (body.flushedEnd() < body.history().end()) {
      body.unflushedRetired().forEach(segment -> files.add(segment.file()));
      for (int i = body.indexOf(body.flushedEnd()); i < body.segments.size(); i++) {
        files.add(body.segments.get(i).file());
      }
    }
    return files;
  }

  /** See {@link PartitionLog#flushRecords}. */
  void flushRecords() {
    unflushedEpochFile().ifPresent(EpochFile::flush);
    filesToFlush().forEach(DiskFile::flush);
    if (namesVersion > flushedNamesVersion) {
      foldersUp().forEach(body.disk::flushFolder);
    }
  }

  void flushed(FlushTicket ticket) {
    flushedNamesVersion = Math.max(flushedNamesVersion, ticket.scope().namesVersion());
    flushedEpochsVersion = Math.max(flushedEpochsVersion, ticket.scope().epochsVersion());
    if (recoveryPointFiles.flushed(ticket.scope().checkpointSequence())
        && flushing.isPresent()
        && flushing.get().sequence() == ticket.scope().checkpointSequence()) {
      isDurable(flushing.get());
      flushing = Optional.empty();
    }
    if (ticket.generation() != body.generation()) {
      return;
    }
    body.flushedTo(ticket.end());
    if (ticket.checkpoint().isPresent()) {
      write(ticket.checkpoint().get(), ticket.producers());
    }
  }

  /** If everything is flushed, writes a recovery point at the end, unless there is one. */
  void catchUp() {
    if (body.flushedEnd() == body.history().end()
        && isPast(body.history().end(), body.active().base())) {
      if (body.active().sizeBytes() == 0) {
        flushNames(); // a recovery point lists only files that a power cut leaves
      }
      appendedSince = 0;
      write(here(), encodedProducers());
    }
  }

  /** Whether this is behind the last recovery point: later records, or a later segment. */
  private boolean isPast(long end, long segment) {
    return end > last.end() || segment > last.last().base();
  }

  private void write(RecoveryPoint taken, Optional<byte[]> encodedProducers) {
    boolean moves = durableStart < body.visibleStart();
    if (!isPast(taken.end(), taken.last().base()) && !moves) {
      return;
    }
    // The log's start may have moved past the end of this flush; the next flush covers it.
    boolean reaches =
        taken.end() >= last.end()
            && taken.end() >= body.history().start()
            && taken.last().base() >= body.segments.getFirst().base();
    if (!recoveryPointFiles.mayWrite() || !reaches) {
      wanted = true;
      return;
    }
    Segment active = body.segments.get(body.indexOfBase(taken.last().base()));
    active.writeIndexes();
    encodedProducers.ifPresent(bytes -> body.snapshots().write(taken.end(), bytes, body.bases()));
    RecoveryPoint next =
        taken
            .withClosed(closedBefore(taken.last().base()))
            .startingAt(
                body.history().start(), body.visibleStart(), body.segments.getFirst().base())
            .withPurgedEnd(last.purgedEnd())
            .numbered(last.sequence() + 1);
    recoveryPointFiles.write(next);
    last = next;
    if (moves) {
      sinceDurable = DURABLE_CHECKPOINT_EVERY;
    }
    if (++sinceDurable >= DURABLE_CHECKPOINT_EVERY) {
      sinceDurable = 0;
      namesVersion++;
      flushAlso(active.openIndexFiles());
      if (taken.producers() > 0) {
        flushAlso(List.of(body.snapshots().open(taken.end())));
      }
      recoveryPointFiles.wantFlush();
      flushing = Optional.of(next);
    }
  }

  /** A recovery point has become durable: deletes the segments that it no longer lists. */
  private void isDurable(RecoveryPoint recoveryPoint) {
    durableStart = Math.min(startInNewest, recoveryPoint.visibleStart());
    startInNewest = recoveryPoint.visibleStart();
    startPending &= durableStart < body.visibleStart();
    wanted |= startPending;
    body.deleteRetiredBefore(recoveryPoint.segments().getFirst().base());
  }

  /**
   * The visible start that both recovery points have durably. One is not enough: if it is damaged,
   * it looks like an unfinished write, and the other would bring deleted records back.
   */
  long durableStart() {
    return durableStart;
  }

  /** Whether a flush is due because the start has moved, even if nothing was appended. */
  boolean startIsPending() {
    return startPending;
  }

  /** The start has moved: the next flushes write a recovery point with the new start. */
  void startMoved() {
    startPending = durableStart < body.visibleStart();
    wanted |= startPending;
  }

  // ---- durable on return ----

  /**
   * Called before the log is cut to {@code end}. Writes a recovery point at {@code end} that is
   * valid before and after the cut, so that a crash in between is harmless.
   *
   * @param kept the remaining segments; the last one's indexes are cut already
   */
  void lowerTo(long end, List<Segment> kept) {
    if (last.end() > end) {
      encodedProducers().ifPresent(bytes -> body.snapshots().writeThrough(end, bytes));
      last = at(kept);
      writeBothThrough();
    } else if (recoveryPointFiles.doubtsFound()) {
      writeBothThrough();
    }
  }

  /** Has the next recovery read everything from the segment at {@code base} on. */
  void distrustFrom(long base) {
    if (last.end() > base) {
      last = last.before(base);
      writeBothThrough();
    }
  }

  /** Called before the whole log is dropped. Writes the recovery point of an empty log. */
  void restartThrough() {
    long start = body.history().start();
    last =
        new RecoveryPoint(
            last.sequence() + 1,
            body.history(),
            start,
            start,
            List.of(new RecoveryPoint.Extent(start, 0)),
            0,
            0,
            -1,
            Segment.NO_TIME,
            knownProducers(),
            start);
    writeBothThrough();
    appendedSince = 0;
  }

  private int knownProducers() {
    return body.producers().isEmpty() ? 0 : Math.max(1, body.producers().size());
  }

  /** Makes sure that the recovery point is not below {@code offset}. */
  void reachThrough(long offset) {
    if (offset > last.end()) {
      flushThrough();
      moveToEndThrough();
    }
  }

  /**
   * Writes a recovery point for a log that now starts at {@code start}, in the segment that begins
   * at {@code firstSegment}.
   */
  void startThrough(long start, long firstSegment) {
    last = last.startingAt(start, body.visibleStart(), firstSegment);
    writeThrough();
  }

  /**
   * Called before a compacted segment replaces those up to {@code end} (exclusive). Writes a
   * recovery point that lists the new segment.
   */
  void compactedThrough(Segment into, long end) {
    last = last.compacted(into.extent(), end, body.cleanedEnd());
    writeThrough();
  }

  /**
   * Stores {@link RecoveryPoint#purgedEnd}. Both files get it, because the loss of one of them goes
   * unnoticed.
   */
  void purgedThrough(long end) {
    body.segments.getFirst().file(); // the recovery point of a new log lists this file
    newNames();
    last = last.withPurgedEnd(end).numbered(last.sequence() + 1);
    writeBothThrough();
  }

  /**
   * The newest recovery point, durable or not; recovery after a crash of the process starts there.
   */
  RecoveryPoint last() {
    return last;
  }

  /** Segments before this base offset lie below the recovery point, so they may be compacted. */
  long lastBase() {
    return last.last().base();
  }

  /** Flushes everything and moves the recovery point to the end. */
  void finishThrough() {
    if (last.end() < body.history().end() || startIsPending()) {
      body.active().finish(body.settings());
      flushThrough();
      moveToEndThrough();
    }
  }

  private void moveToEndThrough() {
    body.active().writeIndexes();
    encodedProducers()
        .ifPresent(bytes -> body.snapshots().writeThrough(body.history().end(), bytes));
    last = here();
    writeThrough();
    appendedSince = 0;
    wanted = false;
  }

  private void flushThrough() {
    FlushTicket ticket = beginFlush();
    ticket.run();
    flushed(ticket);
  }

  private void writeThrough() {
    if (durableStart < last.visibleStart()) {
      writeBothThrough();
      return;
    }
    flushNames();
    recoveryPointFiles.writeThrough(last);
    isDurable(last);
  }

  private void writeBothThrough() {
    flushNames();
    recoveryPointFiles.writeBothThrough(last);
    startInNewest = last.visibleStart();
    isDurable(last);
  }

  private void flushNames() {
    if (namesVersion > flushedNamesVersion) {
      foldersUp().forEach(body.disk::flushFolder);
      flushedNamesVersion = namesVersion;
    }
  }

  // ---- contents ----

  /** Taken now, as compaction may have replaced segments since the flush began. */
  private List<RecoveryPoint.Extent> closedBefore(long base) {
    return body.segments.stream().filter(s -> s.base() < base).map(Segment::extent).toList();
  }

  private Optional<byte[]> encodedProducers() {
    return body.producers().isEmpty() ? Optional.empty() : Optional.of(body.producers().encode());
  }

  private List<String> foldersUp() {
    List<String> folders = new ArrayList<>(2);
    String name = body.folder;
    while (true) {
      folders.add(name);
      if (name.isEmpty()) {
        return folders;
      }
      int slash = name.lastIndexOf('/');
      name = slash < 0 ? "" : name.substring(0, slash);
    }
  }

  private RecoveryPoint here() {
    return at(body.segments);
  }

  private RecoveryPoint at(List<Segment> upTo) {
    Segment active = upTo.getLast();
    return new RecoveryPoint(
        last.sequence() + 1,
        body.history(),
        body.visibleStart(),
        body.cleanedEnd(),
        upTo.stream().map(Segment::extent).toList(),
        active.offsetEntries(),
        active.timeEntries(),
        active.firstTimestamp(),
        active.largest(Long.MAX_VALUE, Long.MAX_VALUE, body.settings()),
        knownProducers(),
        last.purgedEnd());
  }
}

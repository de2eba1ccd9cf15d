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
 * Makes a log durable and advances its recovery point. Decides what a flush includes, when a new
 * recovery point is due, and what must be on disk before the recovery point is valid. Confined to
 * the log's event loop.
 *
 * <p>The recovery point lists all segments, so the interval grows by 4 MiB for each 256 of them.
 *
 * <p>A log advances its recovery point every 4 MiB, and when it rolls, becomes idle or is closed.
 * Only every sixteenth recovery point is flushed, because losing one merely lengthens the recovery.
 */
final class RecoveryPointManager {
  private static final int DURABLE_CHECKPOINT_EVERY = 16;

  /** A recovery point lists all segments, so a log with many writes one less often. */
  private static final int SEGMENTS_PER_INTERVAL = 256;

  private final LogState logState;
  private final RecoveryPointFiles recoveryPointFiles;
  private RecoveryPoint last;

  /** The recovery point that is being made durable, if any. */
  private Optional<RecoveryPoint> flushing = Optional.empty();

  private long durableStart;

  /** The visible start offset of the most recent durable recovery point. */
  private long startInNewest;

  private boolean startPending;
  private int sinceDurable;
  private boolean recoveryPointRequested;
  private List<String> flushAlso = List.of();
  private long directoryVersion = 1;
  private long flushedDirectoryVersion;

  /** Whether the log was empty when it was opened, and nothing has been appended since. */
  private boolean awaitsFirstAppend;

  private long epochsVersion;
  private long flushedEpochsVersion;

  RecoveryPointManager(
      LogState logState, RecoveryPointFiles recoveryPointFiles, LogRecovery.Result found) {
    this.logState = logState;
    this.recoveryPointFiles = recoveryPointFiles;
    this.last = found.recoveryPoint();
    this.awaitsFirstAppend = found.history().end() == 0;
    if (!found.leftovers().isEmpty()) {
      startMoved(); // the flushes that follow let an idle log delete them
    }
  }

  // ---- scheduling ----

  void appended() {
    if (awaitsFirstAppend) {
      // The append may have created the segment file and the directory after an earlier flush.
      awaitsFirstAppend = false;
      markDirectoryDirty();
    }
  }

  /** Returns the number of bytes that recovery would have to read after a restart. */
  long bytesSince() {
    RecoveryPoint.Extent covered = last.last();
    long bytes = 0;
    for (int i = logState.segments.size() - 1; i >= 0; i--) {
      Segment segment = logState.segments.get(i);
      if (segment.base() <= covered.base()) {
        return bytes + Math.max(0, segment.sizeBytes() - covered.sizeBytes());
      }
      bytes += segment.sizeBytes();
    }
    return bytes;
  }

  /**
   * Records that files were created or deleted, so that the next flush includes their directory.
   */
  void markDirectoryDirty() {
    directoryVersion++;
  }

  /** Records that the epoch file was written, so that the next flush includes it. */
  void epochsWritten() {
    epochsVersion++;
  }

  private Optional<EpochFile> unflushedEpochFile() {
    return epochsVersion > flushedEpochsVersion
        ? Optional.of(logState.epochFile())
        : Optional.empty();
  }

  /**
   * Called before the active segment is rolled and a new segment starts at {@code base}. Requests a
   * durable recovery point past {@code base}.
   */
  void rolling(long base, List<String> indexFiles) {
    encodedProducers()
        .ifPresent(bytes -> {
          logState.snapshots().writeAtBase(base, bytes);
          flushAlso(List.of(logState.snapshots().pathOf(base)));
        });
    flushAlso(indexFiles);
    directoryVersion++;
    recoveryPointRequested = true;
    sinceDurable = DURABLE_CHECKPOINT_EVERY;
  }

  void requestRecoveryPoint() {
    recoveryPointRequested = true;
  }

  /** Schedules a new file to be flushed by the next flush. */
  void flushLater(String file) {
    flushAlso(List.of(file));
    directoryVersion++;
  }

  private void flushAlso(List<String> files) {
    flushAlso = Stream.concat(flushAlso.stream(), files.stream()).toList();
  }

  // ---- asynchronous flushes ----

  FlushTicket beginFlush() {
    List<DiskFile> files = filesToFlush();
    List<String> named = new ArrayList<>(flushAlso);
    flushAlso = List.of();
    long flushesCheckpoint = -1;
    if (recoveryPointFiles.isFlushRequested()) {
      named.add(recoveryPointFiles.beginFlush());
      flushesCheckpoint = recoveryPointFiles.flushingSequence();
    }
    List<String> directories =
        directoryVersion > flushedDirectoryVersion ? directoryAndAncestors() : List.of();
    var scope =
        new FlushTicket.Scope(
            logState.disk,
            files,
            named,
            directories,
            directoryVersion,
            flushesCheckpoint,
            unflushedEpochFile(),
            epochsVersion);
    long end = logState.history().end();
    if (!recoveryPointRequested
        && !hasRolled()
        && bytesSince()
            < logState.settings().checkpointBytes()
                * (1L + logState.segments.size() / SEGMENTS_PER_INTERVAL)) {
      return new FlushTicket(scope, logState.generation(), end, Optional.empty(), Optional.empty());
    }
    recoveryPointRequested = false;
    return new FlushTicket(
        scope, logState.generation(), end, Optional.of(atLogEnd()), encodedProducers());
  }

  private List<DiskFile> filesToFlush() {
    List<DiskFile> files = new ArrayList<>(2);
    if (logState.flushedEnd() < logState.history().end()) {
      logState.unflushedRetired().forEach(segment -> files.add(segment.file()));
      for (int i = logState.indexOf(logState.flushedEnd()); i < logState.segments.size(); i++) {
        files.add(logState.segments.get(i).file());
      }
    }
    return files;
  }

  /** See {@link PartitionLog#flushRecords}. */
  void flushRecords() {
    unflushedEpochFile().ifPresent(EpochFile::flush);
    filesToFlush().forEach(DiskFile::flush);
    if (directoryVersion > flushedDirectoryVersion) {
      directoryAndAncestors().forEach(logState.disk::flushDirectory);
    }
  }

  void flushed(FlushTicket ticket) {
    flushedDirectoryVersion = Math.max(flushedDirectoryVersion, ticket.scope().directoryVersion());
    flushedEpochsVersion = Math.max(flushedEpochsVersion, ticket.scope().epochsVersion());
    if (recoveryPointFiles.flushed(ticket.scope().checkpointSequence())
        && flushing.isPresent()
        && flushing.get().sequence() == ticket.scope().checkpointSequence()) {
      onDurable(flushing.get());
      flushing = Optional.empty();
    }
    if (ticket.generation() != logState.generation()) {
      return;
    }
    logState.flushedTo(ticket.end());
    if (ticket.checkpoint().isPresent()) {
      write(ticket.checkpoint().get(), ticket.producers());
    }
  }

  /**
   * Writes a recovery point at the log end offset if all data is flushed and no such recovery point
   * exists.
   */
  void catchUp() {
    if (logState.flushedEnd() == logState.history().end()
        && isPast(logState.history().end(), logState.active().base())) {
      if (logState.active().sizeBytes() == 0) {
        flushDirectories(); // a recovery point may list only files that survive a power loss
      }
      write(atLogEnd(), encodedProducers());
    }
  }

  /** Returns whether the given offset or segment is past the last recovery point. */
  private boolean isPast(long end, long segment) {
    return end > last.end() || segment > last.last().base();
  }

  private void write(RecoveryPoint taken, Optional<byte[]> encodedProducers) {
    boolean moves = durableStart < logState.visibleStart();
    if (!isPast(taken.end(), taken.last().base()) && !moves) {
      return;
    }
    // The log start offset may have moved past the end of this flush; the next flush covers it.
    boolean reaches =
        taken.end() >= last.end()
            && taken.end() >= logState.history().start()
            && taken.last().base() >= logState.segments.getFirst().base();
    if (!recoveryPointFiles.mayWrite() || !reaches) {
      recoveryPointRequested = true;
      return;
    }
    Segment active = logState.segments.get(logState.indexOfBase(taken.last().base()));
    active.writeIndexes();
    encodedProducers.ifPresent(bytes ->
        logState
            .snapshots()
            .write(
                taken.end(),
                bytes,
                logState.segments.getFirst().base(),
                logState.producers().committed(),
                logState::indexOf));
    RecoveryPoint next =
        taken
            .withClosed(closedBefore(taken.last().base()))
            .startingAt(
                logState.history().start(),
                logState.visibleStart(),
                logState.segments.getFirst().base())
            .withPurgedEnd(last.purgedEnd())
            .withSequence(last.sequence() + 1);
    recoveryPointFiles.write(next);
    last = next;
    if (moves) {
      sinceDurable = DURABLE_CHECKPOINT_EVERY;
    }
    if (++sinceDurable >= DURABLE_CHECKPOINT_EVERY) {
      sinceDurable = 0;
      directoryVersion++;
      flushAlso(active.indexPaths().toList());
      if (taken.producers() > 0) {
        flushAlso(List.of(logState.snapshots().pathOf(taken.end())));
      }
      recoveryPointFiles.requestFlush();
      flushing = Optional.of(next);
    }
  }

  /**
   * Called when a recovery point has become durable. Deletes the segments that it no longer lists.
   */
  private void onDurable(RecoveryPoint recoveryPoint) {
    durableStart = Math.min(startInNewest, recoveryPoint.visibleStart());
    startInNewest = recoveryPoint.visibleStart();
    startPending &= durableStart < logState.visibleStart();
    recoveryPointRequested |= startPending;
    logState.deleteRetiredBefore(recoveryPoint.segments().getFirst().base());
  }

  /**
   * Returns the visible start offset that is durable in both recovery points. One is not
   * sufficient: a corrupt recovery point looks like an incomplete write, and the other would then
   * restore deleted records.
   */
  long durableStart() {
    return durableStart;
  }

  /** See {@link PartitionLog#isRecoveryPointDue}. */
  boolean isRecoveryPointDue() {
    return startPending || hasRolled();
  }

  /**
   * Returns whether a segment is closed that the recovery point does not list as such. It cannot be
   * compacted yet.
   */
  private boolean hasRolled() {
    return lastBase() < logState.active().base();
  }

  /**
   * Records that the start offset has moved, so that subsequent flushes write a recovery point with
   * the new value.
   */
  void startMoved() {
    startPending = durableStart < logState.visibleStart();
    recoveryPointRequested |= startPending;
  }

  // ---- durable on return ----

  /**
   * Called before the log is truncated to {@code end}. Writes a recovery point at {@code end} that
   * is valid both before and after the truncation, so that a crash in between is harmless.
   *
   * @param kept the remaining segments; the indexes of the last segment are already truncated
   */
  void lowerTo(long end, List<Segment> kept) {
    if (last.end() > end) {
      encodedProducers().ifPresent(bytes -> logState.snapshots().writeSync(end, bytes));
      last = at(kept);
      writeBothSync();
    } else if (recoveryPointFiles.isLoadedPointUnflushed()) {
      writeBothSync();
    }
  }

  /** Forces the next recovery to scan all data starting with the segment at {@code base}. */
  void invalidateFrom(long base) {
    if (last.end() > base) {
      last = last.before(base);
      writeBothSync();
    }
  }

  /** Called before the entire log is deleted. Writes the recovery point of an empty log. */
  void resetSync() {
    long start = logState.history().start();
    last =
        new RecoveryPoint(
            last.sequence() + 1,
            logState.history(),
            start,
            start,
            List.of(new RecoveryPoint.Extent(start, 0)),
            0,
            0,
            -1,
            Segment.NO_TIME,
            knownProducers(),
            start);
    writeBothSync();
  }

  private int knownProducers() {
    return logState.producers().isEmpty() ? 0 : Math.max(1, logState.producers().size());
  }

  /** Ensures that the recovery point is not below {@code offset}. */
  void advanceToSync(long offset) {
    if (offset > last.end()) {
      flushSync();
      moveToEndSync();
    }
  }

  /**
   * Writes a recovery point for a log that now starts at {@code start}, in the segment with base
   * offset {@code firstSegment}.
   */
  void moveStartSync(long start, long firstSegment) {
    last = last.startingAt(start, logState.visibleStart(), firstSegment);
    writeSync();
  }

  /**
   * Called before a compacted segment replaces the segments up to {@code end} (exclusive). Writes a
   * recovery point that lists the new segment.
   */
  void recordCompactionSync(Segment into, long end) {
    last = last.compacted(into.extent(), end, logState.cleanedEnd());
    writeSync();
  }

  /**
   * Stores {@link RecoveryPoint#purgedEnd}. It is written to both files, because the loss of one
   * file is not detected.
   */
  void storePurgedEndSync(long end) {
    logState.segments.getFirst().file(); // the recovery point of a new log lists this file
    markDirectoryDirty();
    last = last.withPurgedEnd(end).withSequence(last.sequence() + 1);
    writeBothSync();
  }

  /**
   * Returns the latest recovery point, whether or not it is durable. Recovery after a process crash
   * starts there.
   */
  RecoveryPoint last() {
    return last;
  }

  /**
   * Returns the base offset before which all segments are below the recovery point and may be
   * compacted.
   */
  long lastBase() {
    return last.last().base();
  }

  /** Returns whether the next {@link PartitionLog#open} would find work left by this process. */
  boolean isUnfinished() {
    return last.end() < logState.history().end()
        || isRecoveryPointDue()
        || !last.closed().equals(closedBefore(lastBase()));
  }

  /** Flushes everything and moves the recovery point to the end. */
  void finishSync() {
    if (isUnfinished()) {
      logState.active().finish(logState.settings());
      flushSync();
      moveToEndSync();
    }
  }

  private void moveToEndSync() {
    logState.active().writeIndexes();
    encodedProducers()
        .ifPresent(bytes -> logState.snapshots().writeSync(logState.history().end(), bytes));
    last = atLogEnd();
    writeSync();
    recoveryPointRequested = false;
  }

  private void flushSync() {
    FlushTicket ticket = beginFlush();
    ticket.run();
    flushed(ticket);
  }

  private void writeSync() {
    if (durableStart < last.visibleStart()) {
      writeBothSync();
      return;
    }
    flushDirectories();
    recoveryPointFiles.writeSync(last);
    onDurable(last);
  }

  private void writeBothSync() {
    flushDirectories();
    recoveryPointFiles.writeBothSync(last);
    startInNewest = last.visibleStart();
    onDurable(last);
  }

  private void flushDirectories() {
    if (directoryVersion > flushedDirectoryVersion) {
      directoryAndAncestors().forEach(logState.disk::flushDirectory);
      flushedDirectoryVersion = directoryVersion;
    }
  }

  // ---- contents ----

  /**
   * Returns the current extents of the closed segments, because compaction may have replaced
   * segments since the flush started.
   */
  private List<RecoveryPoint.Extent> closedBefore(long base) {
    return logState.segments.stream().filter(s -> s.base() < base).map(Segment::extent).toList();
  }

  private Optional<byte[]> encodedProducers() {
    return logState.producers().isEmpty()
        ? Optional.empty()
        : Optional.of(logState.producers().encode());
  }

  private List<String> directoryAndAncestors() {
    List<String> directories = new ArrayList<>(2);
    String name = logState.directory;
    while (true) {
      directories.add(name);
      if (name.isEmpty()) {
        return directories;
      }
      int slash = name.lastIndexOf('/');
      name = slash < 0 ? "" : name.substring(0, slash);
    }
  }

  private RecoveryPoint atLogEnd() {
    return at(logState.segments);
  }

  private RecoveryPoint at(List<Segment> upTo) {
    Segment active = upTo.getLast();
    return new RecoveryPoint(
        last.sequence() + 1,
        logState.history(),
        logState.visibleStart(),
        logState.cleanedEnd(),
        upTo.stream().map(Segment::extent).toList(),
        active.indexes().offsetEntries(),
        active.indexes().timeEntries(),
        active.summary().firstMs(),
        active.summary().largest(logState.settings()),
        knownProducers(),
        last.purgedEnd());
  }
}

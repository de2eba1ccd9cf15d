package io.dure.log;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerSnapshots;
import io.dure.log.producer.ProducerTable;
import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Truncates a log and advances its start offset. Truncations are durable on return, because new
 * records will reuse the offsets; only {@link #moveStart} defers durability to subsequent flushes.
 * Confined to the log's event loop.
 *
 * <p>A truncation replays the producer state from the last snapshot before the new end. A log with
 * producers writes one with each recovery point. It keeps the last three, the last below the high
 * watermark, and the first in each segment. A log without producers writes none: it reads only the
 * dropped batches, to confirm that they have none either. An empty snapshot precedes the first
 * producer.
 */
final class LogTruncation {
  private final LogState logState;
  private final LogReader reads;
  private final RecoveryPointManager points;

  LogTruncation(LogState logState, LogReader reads, RecoveryPointManager points) {
    this.logState = logState;
    this.reads = reads;
    this.points = points;
  }

  /** See {@link PartitionLog#truncateTo}. */
  void truncateTo(long end) {
    logState.nextGeneration();
    EpochHistory history = logState.history();
    if (end >= history.end()) {
      return;
    }
    Check.that(
        end >= history.start(),
        "cannot truncate to offset %d, which is below the log start offset %d",
        end,
        history.start());
    int kept = logState.indexOf(end);
    Segment last = logState.segments.get(kept);
    int position = reads.boundaryAt(kept, end);

    logState.clearRecent();
    ProducerTable producers =
        hadNoProducers(end, position)
            ? new ProducerTable()
            : logState.readWithIndexRetry(() -> logState.replay().until(end));
    logState.producers().replaceWith(producers);
    if (last.mayHaveAborted() && mayAbort(last.cursorAt(position, end))) {
      logState.readWithIndexRetry(() -> {
        AbortedIndex whole = logState.aborted(kept); // a rebuild may need the truncated batches
        last.truncateAborted(end);
        return whole;
      });
    }
    logState.history(history.truncateTo(end));
    logState.truncateFlushedTo(end);
    logState.damagedRanges().dropRemoved();
    last.truncateIndexes(end, position, logState.settings());
    points.lowerTo(end, logState.segments.subList(0, kept + 1));
    boolean removed = logState.snapshots().deleteAfter(end);
    while (logState.segments.size() > kept + 1) {
      logState.delete(logState.segments.removeLast());
      removed = true;
    }
    if (removed) {
      logState.disk.flushDirectory(logState.directory);
    }
    last.truncateFile();
    points.requestRecoveryPoint();
  }

  /**
   * Returns whether the next known state after an offset has no producers, and no batch in between
   * has one. A log without producers writes no snapshots, so a replay would begin far earlier.
   */
  private boolean hadNoProducers(long offset, int position) {
    Optional<ProducerSnapshots.Snapshot> next = logState.snapshots().oldestFrom(offset);
    if (!next.map(ProducerSnapshots.Snapshot::table).orElse(logState.producers()).isEmpty()) {
      return false;
    }
    long known = next.map(ProducerSnapshots.Snapshot::end).orElse(logState.history().end());
    try {
      for (Segment segment :
          logState.segments.subList(logState.indexOf(offset), logState.indexOf(known) + 1)) {
        BatchCursor cursor =
            segment.cursorAt(
                segment.base() < offset ? position : 0, Math.max(offset, segment.base()));
        while (cursor.next() && cursor.baseOffset() < known) {
          if (BatchFormat.producerId(cursor.header(), cursor.headerAt())
              != BatchFormat.NO_PRODUCER) {
            return false;
          }
        }
      }
      return true;
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Returns false if the remaining batches have no abort marker, which spares reading the index.
   */
  private static boolean mayAbort(BatchCursor batch) {
    try {
      while (batch.next()) {
        batch.verify();
        if (BatchFormat.isControl(batch.header(), batch.headerAt())
            && !ControlBatch.marker(batch.header(), batch.headerAt())
                .map(TxnMarker::commit)
                .orElse(false)) {
          return true;
        }
      }
      return false;
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      return true;
    }
  }

  /** See {@link PartitionLog#resetTo}. */
  void resetTo(long start, ByteBuffer producersBefore) {
    logState.nextGeneration();
    logState.clearRecent();
    if (start < logState.history().end()) {
      logState.files.remover().removeQueued(); // their offsets may be used again
    }
    logState.restartedAt(start);
    logState.damagedRanges().dropRemoved();
    logState.producers().replaceWith(tableOf(producersBefore));
    if (!logState.producers().isEmpty()) {
      logState.snapshots().writeFirstSync(start, logState.producers().encode());
    }
    points.resetSync();
    logState.snapshots().deleteBefore(start);
    logState.snapshots().deleteAfter(logState.producers().isEmpty() ? -1 : start);
    logState.deleteAll(start);
    logState.disk.flushDirectory(logState.directory);
    var only = Segment.empty(logState.files, start);
    only.file();
    // Flush now: the recovery point lists the file, so the log may be considered corrupt without
    // it.
    logState.disk.flushDirectory(logState.directory);
    logState.segments.add(only);
    points.markDirectoryDirty();
  }

  private static ProducerTable tableOf(ByteBuffer encoded) {
    var table = new ProducerTable();
    byte[] bytes = new byte[encoded.remaining()];
    encoded.duplicate().get(bytes);
    Check.that(
        bytes.length == 0 || table.decode(bytes),
        "invalid producer snapshot of %d bytes",
        bytes.length);
    return table;
  }

  /** See {@link PartitionLog#advanceStart}. */
  void advanceStart(long offset) {
    EpochHistory history = logState.history();
    if (offset <= history.start()) {
      return;
    }
    Check.that(
        offset <= history.end(),
        "start offset %d is greater than the log end offset %d",
        offset,
        history.end());
    points.advanceToSync(offset);
    logState.startAt(offset, offset);
    int first = logState.indexOf(offset);
    long base = logState.segments.get(first).base();
    if (first > 0) {
      snapshotProducersAt(base);
    }
    points.moveStartSync(offset, base);
    if (first > 0) {
      List<Segment> replaced = logState.segments.subList(0, first);
      logState.deleteLater(replaced);
      replaced.clear();
      logState.snapshots().deleteBefore(base);
    }
  }

  /**
   * Ensures that a producer snapshot exists at the base offset of the first remaining segment,
   * because the preceding segments will be deleted.
   */
  private void snapshotProducersAt(long base) {
    if (!logState.snapshots().contains(base) && !logState.producers().remembersBefore(base)) {
      return; // the log had no producers then, or none whose state still matters
    }
    // The snapshot was usually written when that segment was created, so only the copy is missing.
    Optional<String> copy = logState.snapshots().copyFirst(base);
    if (copy.isPresent()) {
      points.flushLater(copy.get());
      return;
    }
    ProducerTable then = logState.readWithIndexRetry(() -> logState.replay().until(base));
    logState.snapshots().writeFirstSync(base, then.encode());
  }

  /** See {@link PartitionLog#prepareStart}. At the log end, the snapshot is usually new. */
  void prepareStart(long offset) {
    int first = logState.indexOf(offset);
    if (first > 0 && offset > logState.visibleStart() && offset < logState.history().end()) {
      logState
          .snapshots()
          .prefetch(logState.segments.get(first).base())
          .ifPresent(logState.files.loader()::require);
    }
  }

  /** See {@link PartitionLog#moveStart}. */
  void moveStart(long offset) {
    if (offset <= logState.visibleStart()) {
      return;
    }
    long end = logState.history().end();
    Check.that(offset <= end, "start offset %d is greater than the log end offset %d", offset, end);
    int first = logState.indexOf(offset);
    long base = logState.segments.get(first).base();
    logState.startAt(Math.max(logState.history().start(), batchStart(first, offset)), offset);
    if (first > 0 && trySnapshotProducersAt(base)) {
      logState.retire(first);
    }
    points.startMoved();
  }

  /**
   * Returns the base offset of the batch that contains {@code offset}. If that part of the segment
   * is corrupt, returns the segment's base offset, which retains more data than necessary.
   */
  private long batchStart(int segment, long offset) {
    try {
      return reads.batchStart(segment, offset);
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      return logState.segments.get(segment).base();
    }
  }

  /**
   * Returns false if the earlier segments are corrupt. They are then retained until the start
   * offset moves again.
   */
  private boolean trySnapshotProducersAt(long base) {
    try {
      snapshotProducersAt(base);
      return true;
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      return false;
    }
  }
}

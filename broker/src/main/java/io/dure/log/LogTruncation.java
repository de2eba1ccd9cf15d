package io.dure.log;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.EpochHistory;
import io.dure.log.producer.ProducerReplay;
import io.dure.log.producer.ProducerTable;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Cuts a log at its end and moves its start. Cuts are durable on return, because new records will
 * reuse the offsets; only {@link #moveStart} leaves that to the next flushes. Confined to the log's
 * event loop.
 */
final class LogTruncation {
  private final LogState body;
  private final LogReader reads;
  private final RecoveryPointManager points;

  LogTruncation(LogState body, LogReader reads, RecoveryPointManager points) {
    this.body = body;
    this.reads = reads;
    this.points = points;
  }

  /** See {@link PartitionLog#truncateTo}. */
  void truncateTo(long end) {
    body.nextGeneration();
    EpochHistory history = body.history();
    if (end >= history.end()) {
      return;
    }
    Check.that(end >= history.start(), "cut to %d before the start %d", end, history.start());
    int kept = body.indexOf(end);
    Segment last = body.segments.get(kept);
    int position = reads.boundaryAt(kept, end);
    if (last.mayHaveAborted()) {
      body.reading(() -> body.aborted(kept)); // rebuilding it may need the batches cut off
    }
    body.clearRecent();
    body.producers()
        .replaceBy(
            body.reading(() ->
                new ProducerReplay(body.snapshots(), body.segments, body.settings()).until(end)));
    body.history(history.truncateTo(end));
    body.cutFlushedTo(end);
    last.cutIndexes(end, position, body.settings());
    points.lowerTo(end, body.segments.subList(0, kept + 1));
    boolean removed = body.snapshots().deleteAfter(end);
    while (body.segments.size() > kept + 1) {
      body.delete(body.segments.removeLast());
      removed = true;
    }
    if (removed) {
      body.disk.flushFolder(body.folder);
    }
    last.cutFile();
    points.want();
  }

  /** See {@link PartitionLog#resetTo}. */
  void resetTo(long start, ByteBuffer producersBefore) {
    body.nextGeneration();
    body.clearRecent();
    body.restartedAt(start);
    body.producers().replaceBy(tableOf(producersBefore));
    if (!body.producers().isEmpty()) {
      body.snapshots().writeFirstThrough(start, body.producers().encode());
    }
    points.restartThrough();
    body.snapshots().deleteBefore(start);
    body.snapshots().deleteAfter(body.producers().isEmpty() ? -1 : start);
    body.deleteRetiredBefore(Long.MAX_VALUE);
    body.segments.forEach(Segment::delete);
    body.segments.clear();
    body.disk.flushFolder(body.folder);
    var only = Segment.empty(body.disk, body.folder, start);
    only.file();
    // At once, because the recovery point lists the file: without it the log may count as damaged.
    body.disk.flushFolder(body.folder);
    body.segments.add(only);
    points.newNames();
  }

  private static ProducerTable tableOf(ByteBuffer encoded) {
    var table = new ProducerTable();
    byte[] bytes = new byte[encoded.remaining()];
    encoded.duplicate().get(bytes);
    Check.that(
        bytes.length == 0 || table.decode(bytes),
        "%d bytes are no table of producers",
        bytes.length);
    return table;
  }

  /** See {@link PartitionLog#producersAtStart}. */
  ByteBuffer producersAtStart() {
    if (body.producers().isEmpty() && body.snapshots().isEmpty()) {
      return ByteBuffer.allocate(0);
    }
    long start = body.history().start();
    ProducerTable then =
        body.reading(() ->
            new ProducerReplay(body.snapshots(), body.segments, body.settings())
                .skippingDamage()
                .until(start));
    return then.isEmpty() ? ByteBuffer.allocate(0) : ByteBuffer.wrap(then.encode());
  }

  /** See {@link PartitionLog#advanceStart}. */
  void advanceStart(long offset) {
    EpochHistory history = body.history();
    if (offset <= history.start()) {
      return;
    }
    Check.that(offset <= history.end(), "start %d past the end %d", offset, history.end());
    points.reachThrough(offset);
    body.startAt(offset, offset);
    int first = body.indexOf(offset);
    long base = body.segments.get(first).base();
    if (first > 0) {
      keepProducersAt(base);
    }
    points.startThrough(offset, base);
    for (int i = 0; i < first; i++) {
      body.delete(body.segments.removeFirst());
    }
    if (first > 0) {
      body.snapshots().deleteBefore(base);
    }
  }

  /**
   * Makes sure that there is a producer snapshot at the base of the first remaining segment, as the
   * segments before it will be deleted.
   */
  private void keepProducersAt(long base) {
    boolean none = body.producers().isEmpty() && body.snapshots().isEmpty();
    if (none) {
      return;
    }
    // Usually it was written when that segment began, and only the copy is missing.
    Optional<DiskFile> copy = body.snapshots().copyFirst(base);
    if (copy.isPresent()) {
      points.flushLater(copy.get());
      return;
    }
    ProducerTable then =
        body.reading(
            () -> new ProducerReplay(body.snapshots(), body.segments, body.settings()).until(base));
    body.snapshots().writeFirstThrough(base, then.encode());
  }

  /** See {@link PartitionLog#moveStart}. */
  void moveStart(long offset) {
    if (offset <= body.visibleStart()) {
      return;
    }
    long end = body.history().end();
    Check.that(offset <= end, "start %d past the end %d", offset, end);
    int first = body.indexOf(offset);
    long base = body.segments.get(first).base();
    body.startAt(Math.max(body.history().start(), batchStart(first, offset)), offset);
    if (first > 0 && canKeepProducersAt(base)) {
      body.retire(first);
    }
    points.startMoved();
  }

  /**
   * The first offset of the batch that holds {@code offset}. If the segment is damaged there, its
   * base is used, and more is kept than necessary.
   */
  private long batchStart(int segment, long offset) {
    try {
      return reads.batchStart(segment, offset);
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      return body.segments.get(segment).base();
    }
  }

  /**
   * Returns false if the earlier segments are damaged; they then stay until the start moves again.
   */
  private boolean canKeepProducersAt(long base) {
    try {
      keepProducersAt(base);
      return true;
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      return false;
    }
  }
}

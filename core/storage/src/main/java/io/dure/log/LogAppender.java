package io.dure.log;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.log.producer.ProducerTable;
import io.dure.log.segment.BufferedTail;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Appends batches to a log and rolls new segments. Confined to the log's event loop. */
record LogAppender(
    LogState logState,
    RecoveryPointManager points,
    EpochRecorder epochRecorder,
    Optional<BufferedTail.Source> direct) {
  /** See {@link PartitionLog#appendAsLeader}. */
  AppendInfo appendAsLeader(ByteBuffer batches, int epoch, long wallMs, AppendOrigin origin) {
    boolean appendTime = origin == AppendOrigin.LOCAL && logState.settings().appendTime();
    long from = logState.history().end();
    long end = from;
    int at = batches.position();
    while (at < batches.limit()) {
      int size = (int) BatchFormat.sizeBytes(batches, at);
      Check.that(
          origin == AppendOrigin.LOCAL || BatchFormat.baseOffset(batches, at) == end,
          "copied batches must be contiguous");
      BatchFormat.stamp(batches, at, end, epoch);
      if (appendTime) {
        BatchFormat.stampAppendTime(batches, at, wallMs);
      }
      end = BatchFormat.endOffset(batches, at);
      at += size;
    }
    Check.that(end > from, "cannot append an empty set of records");
    var span =
        new BatchSpan(
            batches.slice().asReadOnlyBuffer(),
            from,
            end,
            List.of(new EpochHistory.Entry(epoch, from)));
    append(span);
    return new AppendInfo(span, appendTime ? wallMs : -1);
  }

  /** See {@link PartitionLog#append}. */
  void append(BatchSpan span) {
    Check.that(
        span.from() == logState.history().end(),
        "cannot append at offset %d: the log end offset is %d",
        span.from(),
        logState.history().end());
    ByteBuffer bytes = span.bytes();
    Segment active = segmentFor(span);
    int position = active.sizeBytes();
    if (position == 0) {
      logState.onActiveBegun();
    }
    EpochHistory extended = extended(logState.history(), span);
    epochRecorder.beforeAppend(extended);
    if (direct.isPresent() && logState.damages.isEmpty()) {
      // A repair in progress writes to the file itself, so the tail's first block would be stale.
      active.beginBuffering(direct.get());
    }
    active.advanceTime(logState.nowMs());
    active.append(bytes, logState.settings());
    logState.history(extended);
    boolean hadNoProducers = logState.producers().isEmpty();
    int at = bytes.position();
    while (at < bytes.limit()) {
      logState.producers().apply(bytes, at).ifPresent(it -> active.aborted().add(it));
      at += (int) BatchFormat.sizeBytes(bytes, at);
    }
    logState.addRecent(span, active, position);
    points.appended();
    if (hadNoProducers && !logState.producers().isEmpty()) {
      snapshotNoProducers(span.from());
    }
  }

  /** Spares a truncation of the first producer's batches the replay of all that precede them. */
  private void snapshotNoProducers(long offset) {
    boolean isLong =
        logState.segments.size() > 1
            || logState.active().sizeBytes() > logState.settings().checkpointBytes();
    try {
      if (isLong && !logState.snapshots().contains(offset)) {
        logState.snapshots().writeAtBase(offset, new ProducerTable().encode());
      }
    } catch (DiskException e) {
      if (!e.isTransient()) {
        throw e;
      }
    }
  }

  private static EpochHistory extended(EpochHistory history, BatchSpan span) {
    EpochHistory longer = history;
    List<EpochHistory.Entry> epochs = span.epochs();
    for (int i = 0; i < epochs.size(); i++) {
      long end = i + 1 < epochs.size() ? epochs.get(i + 1).start() : span.end();
      longer = longer.append(epochs.get(i).epoch(), end);
    }
    return longer;
  }

  private Segment segmentFor(BatchSpan span) {
    Segment active = logState.active();
    LogSettings settings = logState.settings();
    if (active.sizeBytes() > 0) {
      long timestampMs = BatchFormat.maxTimestamp(span.bytes(), span.bytes().position());
      boolean full = (long) active.sizeBytes() + span.sizeBytes() > settings.segmentBytes();
      if (full
          || new LogRetention(logState).isOld(active, timestampMs)
          || active.indexes().isFull(settings)
          || span.end() - active.base() > Integer.MAX_VALUE) {
        return roll();
      }
    }
    return active;
  }

  /**
   * Rolls a new segment. All steps that can fail for lack of disk space or file descriptors run
   * before the log is modified.
   */
  Segment roll() {
    Segment full = logState.active();
    full.finish(logState.settings());

    var next = Segment.empty(logState.files, logState.history().end());
    next.file();
    if (logState.settings().preallocate()) {
      next.preallocate(logState.settings());
    }
    points.rolling(next.base(), full.indexPaths().toList());
    logState.segments.add(next);
    full.onClosed();
    return next;
  }
}

package io.dure.log;

import io.dure.base.Check;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.List;

/** Appends batches to a log, and starts new segments. Confined to the log's event loop. */
record LogAppender(LogState body, RecoveryPointManager points, EpochRecorder epochRecorder) {
  /** See {@link PartitionLog#appendAsLeader}. */
  AppendInfo appendAsLeader(ByteBuffer batches, int epoch, long wallMs) {
    LogSettings settings = body.settings();
    long from = body.history().end();
    long end = from;
    int at = batches.position();
    while (at < batches.limit()) {
      int size = (int) BatchFormat.sizeBytes(batches, at);
      BatchFormat.stamp(batches, at, end, epoch);
      if (settings.appendTime()) {
        BatchFormat.stampAppendTime(batches, at, wallMs);
      }
      end = BatchFormat.endOffset(batches, at);
      at += size;
    }
    Check.that(end > from, "append of nothing");
    var span =
        new BatchSpan(
            batches.slice().asReadOnlyBuffer(),
            from,
            end,
            List.of(new EpochHistory.Entry(epoch, from)));
    append(span);
    return new AppendInfo(span, settings.appendTime() ? wallMs : -1);
  }

  /** See {@link PartitionLog#append}. */
  void append(BatchSpan span) {
    Check.that(
        span.from() == body.history().end(),
        "append at %d to a log that ends at %d",
        span.from(),
        body.history().end());
    ByteBuffer bytes = span.bytes();
    Segment active = segmentFor(span);
    int position = active.sizeBytes();
    EpochHistory extended = extended(body.history(), span);
    epochRecorder.beforeAppend(extended);
    active.append(bytes, body.settings());
    body.history(extended);
    int at = bytes.position();
    while (at < bytes.limit()) {
      body.producers().apply(bytes, at).ifPresent(body::addAborted);
      at += (int) BatchFormat.sizeBytes(bytes, at);
    }
    body.addRecent(span, active, position);
    points.appended(bytes.remaining());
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
    Segment active = body.active();
    LogSettings settings = body.settings();
    if (active.sizeBytes() > 0) {
      long timestampMs = BatchFormat.maxTimestamp(span.bytes(), span.bytes().position());
      boolean full = (long) active.sizeBytes() + span.sizeBytes() > settings.segmentBytes();
      if (full
          || new LogRetention(body).isOld(active, timestampMs)
          || active.indexIsFull(settings)
          || span.end() - active.base() > Integer.MAX_VALUE) {
        return roll();
      }
    }
    return active;
  }

  /**
   * Starts a new segment. Every step that can fail for lack of space or file descriptors comes
   * before the log changes.
   */
  Segment roll() {
    Segment full = body.active();
    full.finish(body.settings());
    full.unloadIndexes();
    var next = Segment.empty(body.disk, body.folder, body.history().end());
    next.file();
    if (body.settings().preallocate()) {
      next.preallocate(body.settings());
    }
    points.rolling(next.base(), full.openIndexFiles());
    body.segments.add(next);
    return next;
  }
}

package io.dure.log;

import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.SegmentWriter;
import io.dure.log.segment.Segment;
import io.dure.log.settings.CompactionSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides which segments may be compacted and when that is worthwhile, and installs compacted
 * segments. Confined to the log's event loop.
 *
 * <p>Only segments are compacted that are closed, below the recovery point and the high watermark,
 * without an open transaction, and old enough. None of them is ever cut, so compaction and
 * replication do not affect each other.
 */
final class CompactionPlanner {
  private final LogState body;
  private final RecoveryPointManager points;

  CompactionPlanner(LogState body, RecoveryPointManager points) {
    this.body = body;
    this.points = points;
  }

  /** How many of the oldest segments may be compacted now. */
  private int cleanable(long committed, long wallMs) {
    long lagMs = body.settings().compactionSettings().minLagMs();
    long stable = Math.min(committed, body.firstUnstable());
    int count = 0;
    while (count < body.segments.size() - 1) {
      Segment segment = body.segments.get(count);
      boolean young =
          lagMs > 0 && body.endOf(count) > body.cleanedEnd() && largestMs(segment) > wallMs - lagMs;
      if (segment.base() >= points.lastBase() || body.endOf(count) > stable || young) {
        break;
      }
      count++;
    }
    return count;
  }

  private long largestMs(Segment segment) {
    return segment.largest(Long.MAX_VALUE, Long.MAX_VALUE, body.settings()).timestampMs();
  }

  /**
   * How urgent a compaction is: 0 if none is due; otherwise the share of the compactable bytes that
   * were never cleaned, plus 1 if a record has waited for longer than allowed.
   */
  double worth(long committed, long wallMs) {
    CompactionSettings compactionSettings = body.settings().compactionSettings();
    int count = compactionSettings.enabled() ? cleanable(committed, wallMs) : 0;
    long bytes = 0;
    long dirty = 0;
    boolean late = false;
    for (int i = 0; i < count; i++) {
      Segment segment = body.segments.get(i);
      bytes += segment.sizeBytes();
      if (body.endOf(i) > body.cleanedEnd()) {
        dirty += segment.sizeBytes();
        late |= compactionSettings.maxLagMs() < Long.MAX_VALUE && isLate(segment, wallMs);
      }
    }
    if (dirty == 0) {
      return 0;
    }
    double share = (double) dirty / bytes;
    return late ? 1 + share : share >= compactionSettings.minDirtyRatio() ? share : 0;
  }

  /** Whether the segment's oldest record has waited for longer than allowed. */
  private boolean isLate(Segment segment, long wallMs) {
    long firstMs = segment.foundFirstTimestamp();
    return firstMs >= 0 && firstMs <= wallMs - body.settings().compactionSettings().maxLagMs();
  }

  Optional<Compaction> begin(long committed, long wallMs, int mostKeys, long purgeLimit) {
    int count = cleanable(committed, wallMs);
    List<Compaction.Source> sources = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Segment segment = body.segments.get(i);
      sources.add(
          new Compaction.Source(segment, segment.file(), body.endOf(i), segment.sizeBytes()));
    }
    if (sources.isEmpty() || sources.getLast().end() <= body.cleanedEnd()) {
      return Optional.empty();
    }
    long from = sources.getFirst().base();
    return Optional.of(
        new Compaction(
            new Compaction.Start(
                body.disk,
                body.folder,
                body.settings(),
                sources,
                body.cleanedEnd(),
                body.history(),
                body.reading(() ->
                    body.abortedIn(
                        Math.max(from, body.history().start()), sources.getLast().end())),
                body.producers().remembered(),
                wallMs,
                mostKeys,
                purgeLimit)));
  }

  /**
   * Replaces the compaction's current group by the segment that is ready. A durable recovery point
   * lists the new segment before any file is renamed. Returns false if the log no longer holds the
   * group.
   */
  boolean swap(Compaction compaction) {
    if (compaction.purgedEnd() > points.last().purgedEnd()) {
      points.purgedThrough(compaction.purgedEnd());
    }
    boolean swapped = swap(compaction.group(), compaction.written());
    if (swapped) {
      compaction.swapped();
    } else {
      compaction.abandon();
    }
    return swapped;
  }

  /**
   * Replaces {@code group} by {@code written}. Returns false, and does nothing, if the log no
   * longer holds the group.
   */
  boolean swap(Compaction.Group group, SegmentWriter written) {
    List<Segment> sources = group.sources().stream().map(Compaction.Source::segment).toList();
    int first = body.segments.indexOf(sources.getFirst());
    if (first < 0
        || first + sources.size() >= body.segments.size()
        || !body.segments.subList(first, first + sources.size()).equals(sources)) {
      return false;
    }
    Segment into = written.segment();
    body.clearRecent();
    points.compactedThrough(into, group.end());
    written.rename(); // this replaces the first source's file
    sources.getFirst().release().ifPresent(body::closeLater);
    sources.subList(1, sources.size()).forEach(body::delete);
    body.segments.subList(first, first + sources.size()).clear();
    body.segments.add(first, into);
    into.finish(body.settings());
    into.unloadIndexes();
    return true;
  }

  /** Records the end of a compaction. If it is complete, the log is clean up to its end. */
  void finished(Compaction compaction) {
    if (compaction.isComplete()) {
      body.cleanedTo(compaction.end());
    }
  }
}

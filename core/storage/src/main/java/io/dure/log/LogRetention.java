package io.dure.log;

import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;

/**
 * Decides which segments have expired and when the active segment is old enough to roll. This class
 * deletes nothing: the partition leader queries it periodically ({@code LogStartOffset} in the
 * runtime), and every replica then deletes the segments with {@link PartitionLog#moveStart}.
 * Confined to the log's event loop.
 */
final class LogRetention {
  private final LogState logState;

  LogRetention(LogState logState) {
    this.logState = logState;
  }

  /**
   * Returns the log start offset required by the retention settings: the end of the oldest segments
   * that exceed the time or size limit and are below {@code committed} (exclusive). Only whole
   * segments expire.
   *
   * @param completed the offset below which no queue needs records
   */
  long retentionStartOffset(Retention retention, long committed, long completed, long wallMs) {
    long kept = logState.visibleStart();
    if (!retention.isLimited()) {
      return kept;
    }
    long sizeBytes = 0;
    for (Segment segment : logState.segments) {
      sizeBytes += segment.sizeBytes();
    }
    for (int i = 0; i < logState.segments.size(); i++) {
      Segment segment = logState.segments.get(i);
      long end = logState.endOf(i);
      boolean tooMuch =
          retention.bytes() >= 0 && sizeBytes - segment.sizeBytes() >= retention.bytes();
      boolean isSpared =
          end > completed && sizeBytes - segment.sizeBytes() < retention.sparedBytes();
      if (segment.sizeBytes() == 0
          || isSpared
          || end > committed
          || (!tooMuch && wallMs <= expiryMs(i, retention))) {
        break;
      }
      sizeBytes -= segment.sizeBytes();
      kept = Math.max(kept, end);
    }
    return kept;
  }

  /**
   * Returns the time at which a segment expires. Compaction may leave a segment without a
   * timestamp, in which case the timestamp of the next segment that has one is used. If there is no
   * such segment, only the size limit or DeleteRecords removes it.
   */
  private long expiryMs(int index, Retention retention) {
    long largestMs = -1;
    for (int i = index; i < logState.segments.size() && largestMs < 0; i++) {
      largestMs =
          logState
              .segments
              .get(i)
              .largest(Long.MAX_VALUE, Long.MAX_VALUE, logState.settings())
              .timestampMs();
    }
    long expiryMs = largestMs + retention.ms();
    return retention.ms() < 0 || largestMs < 0 || expiryMs < 0 ? Long.MAX_VALUE : expiryMs;
  }

  /**
   * Returns whether the active segment must be rolled before appending a batch with this timestamp,
   * because its first batch is too old.
   */
  boolean isOld(Segment active, long timestampMs) {
    long firstMs = active.firstTimestamp();
    return firstMs >= 0 && timestampMs - firstMs >= rollMs(active);
  }

  private long rollMs(Segment segment) {
    LogSettings settings = logState.settings();
    long ageMs =
        settings.compactionSettings().enabled()
            ? Math.min(settings.segmentMs(), settings.compactionSettings().maxLagMs())
            : settings.segmentMs();
    long jitterMs = Math.min(settings.segmentJitterMs(), ageMs);
    if (jitterMs == 0) {
      return ageMs;
    }
    // Derive the jitter from a hash so that every call returns the same result.
    long hash =
        ((logState.directory.hashCode() * 31L + segment.base()) * 0x9E3779B97F4A7C15L) >>> 1;
    return Math.max(1, ageMs - hash % jitterMs);
  }
}

package io.dure.log;

import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;

/**
 * Retention: decides which segments have expired, and when the active segment is old enough to be
 * closed. Deletes nothing itself: the partition's leader asks at intervals ({@code LogStartOffset}
 * in the runtime), and every replica then deletes the segments by {@link PartitionLog#moveStart}.
 * Confined to the log's event loop.
 */
final class LogRetention {
  private final LogState body;

  LogRetention(LogState body) {
    this.body = body;
  }

  /**
   * Where the log should start according to its retention settings: after the oldest segments that
   * exceed the limit of age or size and lie below {@code committed} (exclusive). Only whole
   * segments expire.
   */
  long keptFrom(long committed, long wallMs) {
    Retention retention = body.settings().retention();
    long kept = body.visibleStart();
    if (!retention.isLimited()) {
      return kept;
    }
    long sizeBytes = 0;
    for (Segment segment : body.segments) {
      sizeBytes += segment.sizeBytes();
    }
    for (int i = 0; i < body.segments.size(); i++) {
      Segment segment = body.segments.get(i);
      long end = body.endOf(i);
      boolean tooMuch =
          retention.bytes() >= 0 && sizeBytes - segment.sizeBytes() >= retention.bytes();
      if (segment.sizeBytes() == 0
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
   * When a segment expires by age. Compaction may leave a segment without any timestamp; it is
   * taken to be as old as the next one that has a timestamp. If none has, only the size limit or
   * DeleteRecords removes it.
   */
  private long expiryMs(int index, Retention retention) {
    long largestMs = -1;
    for (int i = index; i < body.segments.size() && largestMs < 0; i++) {
      largestMs =
          body.segments
              .get(i)
              .largest(Long.MAX_VALUE, Long.MAX_VALUE, body.settings())
              .timestampMs();
    }
    long expiryMs = largestMs + retention.ms();
    return retention.ms() < 0 || largestMs < 0 || expiryMs < 0 ? Long.MAX_VALUE : expiryMs;
  }

  /**
   * Whether the active segment must be closed before a batch of this time, because its first batch
   * is too much older.
   */
  boolean isOld(Segment active, long timestampMs) {
    long firstMs = active.firstTimestamp();
    return firstMs >= 0 && timestampMs - firstMs >= rollMs(active);
  }

  private long rollMs(Segment segment) {
    LogSettings settings = body.settings();
    long ageMs =
        settings.compactionSettings().enabled()
            ? Math.min(settings.segmentMs(), settings.compactionSettings().maxLagMs())
            : settings.segmentMs();
    long jitterMs = Math.min(settings.segmentJitterMs(), ageMs);
    if (jitterMs == 0) {
      return ageMs;
    }
    // Spread by a hash, so that the result is the same for every call.
    long hash = ((body.folder.hashCode() * 31L + segment.base()) * 0x9E3779B97F4A7C15L) >>> 1;
    return Math.max(1, ageMs - hash % jitterMs);
  }
}

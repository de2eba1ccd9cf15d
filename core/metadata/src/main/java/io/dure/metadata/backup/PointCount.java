package io.dure.metadata.backup;

import java.util.List;
import java.util.Optional;

/**
 * The number of restore points that the backup must have, by which any controller notices those
 * that disappear. The cluster deletes only the points before {@code fromMs}.
 *
 * <p>After a loss, expiry waits for a tenth of the retention, and at most an hour, so that points
 * that return are recognized.
 *
 * <p>A new controller does not notice the loss of only its predecessor's last point.
 *
 * @param stored the number of points from {@code fromMs} to {@code untilMs}, both inclusive
 * @param missing the number of further points that have disappeared
 * @param noticedMs the time at which {@code missing} has last grown
 */
public record PointCount(long fromMs, long untilMs, int stored, int missing, long noticedMs) {
  public static final PointCount NONE = new PointCount(0, 0, 0, 0, 0);

  private static final long MAX_RETURN_MS = 3_600_000;

  /**
   * Returns the count after a listing. A loss is reported for one retention, after which the points
   * would have expired.
   *
   * @param listed the times of the points in the backup, in ascending order
   * @param retentionMs empty if it is not known yet
   */
  public PointCount after(List<Long> listed, long wallMs, Optional<Long> retentionMs) {
    int lost = Math.max(0, stored + missing - count(listed, fromMs, untilMs));
    long sinceMs = lost > missing ? wallMs : noticedMs;
    // Expiry waits for a while, because a point that returns is recognized only within the range.
    long expiredMs =
        retentionMs
            .filter(ms -> lost == 0 || wallMs - sinceMs >= Math.min(MAX_RETURN_MS, ms / 10))
            .map(ms -> Math.min(wallMs, Math.max(fromMs, wallMs - ms)))
            .orElse(fromMs);
    // Older points that appear later must not stand in for missing ones.
    long oldestMs = lost == 0 && !listed.isEmpty() ? Math.min(wallMs, listed.getFirst()) : 0;
    long nextFromMs = Math.max(expiredMs, oldestMs);
    long nextUntilMs = listed.stream().reduce(untilMs, Math::max);
    return new PointCount(
        nextFromMs,
        nextUntilMs,
        count(listed, nextFromMs, nextUntilMs),
        sinceMs < nextFromMs ? 0 : lost,
        sinceMs);
  }

  /** Returns the count with a point that has been stored since the listing. */
  public PointCount plus(long timeMs) {
    return timeMs < fromMs
        ? this
        : new PointCount(fromMs, Math.max(untilMs, timeMs), stored + 1, missing, noticedMs);
  }

  private static int count(List<Long> times, long fromMs, long untilMs) {
    return (int) times.stream().filter(ms -> fromMs <= ms && ms <= untilMs).count();
  }
}

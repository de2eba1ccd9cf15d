package io.dure.backup.core;

import io.dure.base.Check;
import java.util.List;
import java.util.Optional;

/** Decides which restore points expire, and which of them bound a sweep (invariants 1 and 4). */
public final class ExpiryRules {
  private ExpiryRules() {}

  /**
   * Returns the number of points that have expired.
   *
   * @param points their times, in ascending order
   * @param wallMs empty if the clock is not plausible
   * @param retentionMs empty if it is not known yet
   */
  public static int expired(List<Long> points, Optional<Long> wallMs, Optional<Long> retentionMs) {
    if (wallMs.isEmpty() || retentionMs.isEmpty()) {
      return 0;
    }
    long limitMs = wallMs.get() - retentionMs.get();
    int count = (int) points.stream().limit(points.size() - 1L).filter(ms -> ms < limitMs).count();
    Check.that(count < points.size(), "invariant 4: the newest point would expire");
    return count;
  }

  /**
   * Returns the index of the first point whose floors a sweep respects. It is an expired one,
   * because a point whose request timed out may still arrive after it.
   *
   * @param deleted the number of points that have been deleted, from the oldest
   */
  public static int firstBound(int expired, int deleted) {
    return Math.min(deleted, expired - 1);
  }

  /**
   * Returns whether all later points respect the floors of these consecutive points. A point whose
   * request timed out may have arrived after its successor began, which then has not seen it.
   */
  public static boolean boundAllLater(List<PointNeeds> bounds) {
    return bounds.getLast().previousMs() >= bounds.getFirst().timeMs();
  }
}

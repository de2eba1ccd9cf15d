package io.dure.base;

import java.util.ArrayDeque;

/**
 * A timeout for unresponsive peers that grows while the machines are overloaded, since declaring a
 * slow peer failed only adds to the load. There are two signs of overload:
 *
 * <ul>
 *   <li>Within the last two minutes, a peer was wrongly declared failed, or peers timed out
 *       repeatedly. The first occurrence is ignored, so that a single failure is still detected
 *       quickly; each further one doubles the timeout.
 *   <li>A peer responded after more than half of the timeout had elapsed. For the next 30 seconds
 *       the timeout is at least twice that delay.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class AdaptiveTimeout {
  private static final long WINDOW_MS = 120_000;

  /**
   * How long a near miss is remembered. A machine that is intermittently slow is usually slow again
   * within seconds.
   */
  private static final long NEAR_MISS_WINDOW_MS = 30_000;

  private final long baseMs;
  private final int maxDoublings;
  private final ArrayDeque<Long> timeoutTimesMs = new ArrayDeque<>();
  private long nearMissMs;
  private long nearMissAtMs;

  /**
   * @param baseMs the timeout when there is no sign of overload
   * @param maxDoublings the maximum number of times that the timeout is doubled
   */
  public AdaptiveTimeout(long baseMs, int maxDoublings) {
    Check.that(baseMs > 0, "invalid timeout of %d ms", baseMs);
    Check.that(
        maxDoublings >= 0 && maxDoublings < 10,
        "invalid number of timeout doublings: %d",
        maxDoublings);
    this.baseMs = baseMs;
    this.maxDoublings = maxDoublings;
  }

  /**
   * Records that a peer was declared failed only because it timed out, or turned out to be alive
   * afterward.
   */
  public void recordTimeout(long nowMs) {
    timeoutTimesMs.add(nowMs);
    if (timeoutTimesMs.size() > maxDoublings + 1) {
      timeoutTimesMs.removeFirst();
    }
  }

  /** Records that a peer responded after {@code silenceMs}, before it was declared failed. */
  public void recordNearMiss(long silenceMs, long nowMs) {
    if (silenceMs >= nearMissMs || nowMs - nearMissAtMs > NEAR_MISS_WINDOW_MS) {
      nearMissMs = silenceMs;
      nearMissAtMs = nowMs;
    }
  }

  /** Returns the factor by which the timeout exceeds its base value: 1, 2, 4 and so on. */
  public int factor(long nowMs) {
    while (!timeoutTimesMs.isEmpty() && nowMs - timeoutTimesMs.peekFirst() > WINDOW_MS) {
      timeoutTimesMs.removeFirst();
    }
    int doubled = Math.max(0, timeoutTimesMs.size() - 1);
    if (nowMs - nearMissAtMs <= NEAR_MISS_WINDOW_MS) {
      while (doubled < maxDoublings && baseMs << doubled < 2 * nearMissMs) {
        doubled++;
      }
    }
    return 1 << doubled;
  }

  /** Returns the current timeout in milliseconds. */
  public long timeoutMs(long nowMs) {
    return baseMs * factor(nowMs);
  }
}

package io.dure.base;

import java.util.ArrayDeque;

/**
 * A timeout for silent peers that grows while the machines are overloaded, since giving up a slow
 * peer only adds to their work. There are two signs of overload:
 *
 * <ul>
 *   <li>A peer was given up by mistake, or peers were silent repeatedly, within the last two
 *       minutes. The first time does not count, so that a single failure is detected as fast as
 *       ever; each further one doubles the timeout.
 *   <li>A peer was heard again when more than half of the timeout had passed. For half a minute the
 *       timeout is then at least twice that silence.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class AdaptiveTimeout {
  private static final long WINDOW_MS = 120_000;

  /**
   * How long a near miss counts. A machine that is slow from time to time is so again within
   * seconds.
   */
  private static final long NEAR_MISS_WINDOW_MS = 30_000;

  private final long usualMs;
  private final int doublings;
  private final ArrayDeque<Long> triedMs = new ArrayDeque<>();
  private long outlastedMs;
  private long outlastedAtMs;

  /**
   * @param usualMs the timeout without signs of overload
   * @param doublings how often it is doubled at most
   */
  public AdaptiveTimeout(long usualMs, int doublings) {
    Check.that(usualMs > 0, "a wait of %d ms", usualMs);
    Check.that(doublings >= 0 && doublings < 10, "a wait doubled %d times", doublings);
    this.usualMs = usualMs;
    this.doublings = doublings;
  }

  /** Records that a peer was given up only because it was silent, or was alive after that. */
  public void tried(long nowMs) {
    triedMs.add(nowMs);
    if (triedMs.size() > doublings + 1) {
      triedMs.removeFirst();
    }
  }

  /** Records that a peer was heard again after {@code silenceMs}, without having been given up. */
  public void outlasted(long silenceMs, long nowMs) {
    if (silenceMs >= outlastedMs || nowMs - outlastedAtMs > NEAR_MISS_WINDOW_MS) {
      outlastedMs = silenceMs;
      outlastedAtMs = nowMs;
    }
  }

  /** The factor by which the timeout is longer than usual: 1, 2, 4 and so on. */
  public int factor(long nowMs) {
    while (!triedMs.isEmpty() && nowMs - triedMs.peekFirst() > WINDOW_MS) {
      triedMs.removeFirst();
    }
    int doubled = Math.max(0, triedMs.size() - 1);
    if (nowMs - outlastedAtMs <= NEAR_MISS_WINDOW_MS) {
      while (doubled < doublings && usualMs << doubled < 2 * outlastedMs) {
        doubled++;
      }
    }
    return 1 << doubled;
  }

  /** The current timeout in milliseconds. */
  public long waitMs(long nowMs) {
    return usualMs * factor(nowMs);
  }
}

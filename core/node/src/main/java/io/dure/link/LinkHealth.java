package io.dure.link;

import java.util.OptionalLong;

/**
 * Decides whether one direction of the link to a process is broken, from periodic samples. A
 * failure counts only while the process shows that it is running, so a stopped or frozen broker has
 * no broken link. A direction that fails again and again, as when only large packets are lost,
 * remains broken in between.
 */
public final class LinkHealth {
  /** Longer than the time that a dead connection needs to be detected and replaced. */
  private static final long SETTLED_MS = Silence.MAX_MS + 2 * Silence.CHECK_MS;

  /** A single dead connection or a short pause fails for less than this. */
  private static final long REPORTED_AFTER_MS = Silence.MAX_MS + Silence.CHECK_MS;

  private boolean isFailing;
  private long firstFailureMs;
  private long lastFailureMs;
  private long heardMs;

  /**
   * Records a sample.
   *
   * @param works whether this direction has worked since the last sample
   * @param heardMs the time of the last data from the process, on any connection
   */
  public void onSample(long nowMs, boolean works, long heardMs) {
    this.heardMs = heardMs;
    if (nowMs - heardMs > SETTLED_MS || (works && nowMs - lastFailureMs > SETTLED_MS)) {
      isFailing = false;
    } else if (!works) {
      firstFailureMs = isFailing ? firstFailureMs : nowMs;
      lastFailureMs = nowMs;
      isFailing = true;
    }
  }

  /** Returns how long the direction has been broken, or empty if it is not known to be broken. */
  public OptionalLong brokenMs() {
    long ms = Math.min(lastFailureMs, heardMs) - firstFailureMs;
    return isFailing && ms >= REPORTED_AFTER_MS ? OptionalLong.of(ms) : OptionalLong.empty();
  }
}

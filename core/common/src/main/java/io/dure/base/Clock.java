package io.dure.base;

/** A source of time, for the runtime only. Protocol packages receive the time as an argument. */
public interface Clock {
  /** Returns monotonic milliseconds from an arbitrary origin, for timeouts. */
  long nowMs();

  /** Returns monotonic nanoseconds from an arbitrary origin, for measurements. */
  default long nowNs() {
    return nowMs() * 1_000_000;
  }

  /** Returns the wall clock time in milliseconds since 1970 (UTC), for record timestamps. */
  long wallMs();

  /**
   * Returns whether {@link #wallMs} is roughly correct, as far as this node can determine. While it
   * is not, nothing may be deleted because of its age.
   */
  default boolean wallIsPlausible() {
    return true;
  }

  /**
   * Returns {@link #wallMs} if it is plausible, otherwise the best estimate of the time. Used
   * wherever age determines deletion.
   */
  default long plausibleWallMs() {
    return wallMs();
  }

  /** Returns the time after a delay, without overflow. A setting can be {@link Long#MAX_VALUE}. */
  static long after(long timeMs, long delayMs) {
    return timeMs > 0 && delayMs > Long.MAX_VALUE - timeMs ? Long.MAX_VALUE : timeMs + delayMs;
  }
}

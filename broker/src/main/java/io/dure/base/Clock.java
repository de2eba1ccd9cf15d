package io.dure.base;

/** The clock, for the runtime only; protocol packages get the time as an argument. */
public interface Clock {
  /** Monotonic milliseconds from an arbitrary origin: for timeouts. */
  long nowMs();

  /** Monotonic nanoseconds from an arbitrary origin: for measuring. */
  default long nowNs() {
    return nowMs() * 1_000_000;
  }

  /** Milliseconds since 1970 (UTC) by the machine's clock: for record timestamps. */
  long wallMs();

  /**
   * Whether {@link #wallMs} is roughly right, as far as this node can tell. While it is not,
   * nothing may be deleted because of its age.
   */
  default boolean wallIsPlausible() {
    return true;
  }

  /**
   * {@link #wallMs} while that is plausible, otherwise the best estimate of the time: for
   * everything whose age decides whether it is deleted.
   */
  default long plausibleWallMs() {
    return wallMs();
  }
}

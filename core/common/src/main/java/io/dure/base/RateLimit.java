package io.dure.base;

/**
 * A token bucket that limits the rate at which one broker transfers bytes. It starts full. A
 * transfer may overdraw it, which delays the next one accordingly. Times are monotonic. Not
 * thread-safe.
 */
public final class RateLimit {
  /** Enough to make up for late timers. */
  private static final long DEFAULT_BURST_MS = 100;

  private final long burstMs;
  private long bytesPerSecond;
  private long updatedMs;

  /** Negative if more was transferred than the rate permits. A refill caps it at the capacity. */
  private double balanceBytes = Double.POSITIVE_INFINITY;

  public RateLimit(long bytesPerSecond) {
    this(bytesPerSecond, DEFAULT_BURST_MS);
  }

  /**
   * Creates a full bucket.
   *
   * @param burstMs the capacity, as the unused time that is credited
   */
  public RateLimit(long bytesPerSecond, long burstMs) {
    this.bytesPerSecond = bytesPerSecond;
    this.burstMs = burstMs;
  }

  /** Sets the rate, which also applies to the time since the bucket was last used. */
  public void setRate(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /** Counts a transfer. */
  public void take(long bytes, long nowMs) {
    refill(nowMs);
    balanceBytes -= (double) bytes;
  }

  /** Returns the bytes that may be transferred now, or 0 if the caller must wait. */
  public long availableBytes(long nowMs) {
    refill(nowMs);
    return (long) Math.ceil(Math.max(0, balanceBytes));
  }

  /** Returns the time for which the next transfer must wait. */
  public long delayMs(long nowMs) {
    refill(nowMs);
    return (long) Math.ceil(Math.max(0, -balanceBytes) * 1000 / (double) bytesPerSecond);
  }

  private void refill(long nowMs) {
    double bytesPerMs = bytesPerSecond / 1000.0;
    balanceBytes =
        Math.min(burstMs * bytesPerMs, balanceBytes + (double) (nowMs - updatedMs) * bytesPerMs);
    updatedMs = nowMs;
  }
}

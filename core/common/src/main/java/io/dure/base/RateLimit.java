package io.dure.base;

/**
 * Limits the rate at which one broker transfers bytes, with a {@link TokenBucket} that starts full.
 * A transfer may overdraw it, which delays the next one accordingly. Times are monotonic. Not
 * thread-safe.
 */
public final class RateLimit {
  /** Enough to make up for late timers. */
  private static final long DEFAULT_BURST_MS = 100;

  private TokenBucket bucket;
  private double bytesPerSecond;

  public RateLimit(long bytesPerSecond) {
    this(bytesPerSecond, DEFAULT_BURST_MS);
  }

  /**
   * Creates a full bucket.
   *
   * @param burstMs the capacity, as the unused time that is credited
   */
  public RateLimit(long bytesPerSecond, long burstMs) {
    this.bytesPerSecond = (double) bytesPerSecond;
    this.bucket = TokenBucket.full(burstMs);
  }

  /** Sets the rate, which also applies to the time since the bucket was last used. */
  public void setRate(long newBytesPerSecond) {
    if (bytesPerSecond != (double) newBytesPerSecond) {
      bytesPerSecond = (double) newBytesPerSecond;
      bucket = bucket.keepingBalanceAt(bytesPerSecond);
    }
  }

  /** Counts a transfer. */
  public void take(long bytes, long nowMs) {
    bucket = bucket.take((double) bytes, bytesPerSecond, nowMs);
  }

  /** Returns the bytes that may be transferred now, or 0 if the caller must wait. */
  public long availableBytes(long nowMs) {
    return (long) Math.ceil(Math.max(0, refill(nowMs)));
  }

  /** Returns the time for which the next transfer must wait. */
  public long delayMs(long nowMs) {
    return (long) Math.ceil(Math.max(0, -refill(nowMs)) * 1_000 / bytesPerSecond);
  }

  /** Credits the time so far at the current rate, and returns the balance. */
  private double refill(long nowMs) {
    take(0, nowMs);
    return bucket.balance(bytesPerSecond, nowMs);
  }
}

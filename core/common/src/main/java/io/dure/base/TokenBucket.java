package io.dure.base;

/**
 * A token bucket. Each unit of usage consumes a token, and the bucket is refilled at a rate. Usage
 * may overdraw it, and must then wait until the deficit is refilled. Each call names the rate,
 * which also applies to the time since the last usage. Times are monotonic. Immutable.
 *
 * @param burstMs the capacity, as the time in which the rate fills an empty bucket
 * @param missing the number of tokens below capacity at {@code atMs}
 * @param perSecond the rate at that time
 */
public record TokenBucket(long burstMs, double missing, double perSecond, long atMs) {
  /** So long ago that a bucket has been refilled since, at any rate. */
  private static final long NEVER_MS = Long.MIN_VALUE / 2;

  public static TokenBucket full(long burstMs) {
    return new TokenBucket(burstMs, 0, 0, NEVER_MS);
  }

  /**
   * Returns the bucket after some usage.
   *
   * @param tokens negative to return tokens
   */
  public TokenBucket take(double tokens, double rate, long nowMs) {
    return new TokenBucket(burstMs, Math.max(0, missing(rate, nowMs) + tokens), rate, nowMs);
  }

  /** Returns the tokens in the bucket, or a negative number if it is overdrawn. */
  public double balance(double rate, long nowMs) {
    return capacity(rate) - missing(rate, nowMs);
  }

  /** Returns the time until the deficit is refilled, to the nearest millisecond, or 0. */
  public long waitMs(double rate, long nowMs) {
    return Math.max(0, Math.round(-balance(rate, nowMs) / rate * 1_000));
  }

  public boolean isFull(long nowMs) {
    return missing(perSecond, nowMs) <= 0;
  }

  /**
   * Returns a bucket with the same balance at another rate, as far as its capacity allows. Without
   * this step, a new rate keeps the usage instead, so a lower one can overdraw the bucket.
   */
  public TokenBucket keepingBalanceAt(double rate) {
    double balance = capacity(perSecond) - missing;
    return new TokenBucket(burstMs, Math.max(0, capacity(rate) - balance), rate, atMs);
  }

  private double capacity(double rate) {
    return rate * (double) burstMs / 1_000;
  }

  private double missing(double rate, long nowMs) {
    return Math.max(0, missing - rate * (double) (nowMs - atMs) / 1_000);
  }
}

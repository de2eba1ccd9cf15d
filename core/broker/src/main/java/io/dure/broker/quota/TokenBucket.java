package io.dure.broker.quota;

/**
 * A token bucket that tracks a client's recent usage. Each unit of usage consumes a token, the
 * bucket is refilled at the quota rate, and its capacity is the quota of a whole {@link
 * QuotaWindow}. A client may overdraw the bucket and is then throttled until the deficit is
 * refilled. Immutable.
 *
 * <p>Kafka uses a token bucket for partition mutations and a sampled rate for the other quotas.
 * With a sampled rate, a client that has waited for the full throttle time may be throttled again.
 *
 * @param missing the number of tokens below capacity at {@code atMs} (monotonic)
 * @param perSecond the quota at that time
 */
record TokenBucket(QuotaWindow window, double missing, double perSecond, long atMs) {
  static TokenBucket full(QuotaWindow window) {
    return new TokenBucket(window, 0, 0, 0);
  }

  /**
   * @param tokens negative to return tokens
   */
  TokenBucket take(double tokens, double quota, long nowMs) {
    return new TokenBucket(window, Math.max(0, missing(quota, nowMs) + tokens), quota, nowMs);
  }

  /** Returns how long the client must be idle to clear its deficit, or 0 if it has no deficit. */
  long waitMs(double quota, long nowMs) {
    double debt = missing(quota, nowMs) - quota * window.totalSeconds();
    return Math.max(0, Math.round(debt / quota * 1_000));
  }

  boolean isFull(long nowMs) {
    return missing(perSecond, nowMs) <= 0;
  }

  private double missing(double quota, long nowMs) {
    return Math.max(0, missing - quota * (nowMs - atMs) / 1_000);
  }
}

package io.dure.broker.quota;

/**
 * What one client has used lately, as a token bucket: each unit takes a token, the quota refills
 * the bucket, and it holds as many tokens as the quota allows in a whole {@link QuotaWindow}. A
 * client may take more than there are, and then has to wait until the debt is refilled. Immutable.
 *
 * <p>Kafka uses this for partitions, and a rate over samples for the rest. With such a rate a
 * client that has waited for as long as it was told may have to wait again.
 *
 * @param missing tokens that a full bucket had more, at {@code atMs} (monotonic)
 * @param perSecond the quota then
 */
record TokenBucket(QuotaWindow window, double missing, double perSecond, long atMs) {
  static TokenBucket full(QuotaWindow window) {
    return new TokenBucket(window, 0, 0, 0);
  }

  /**
   * @param tokens negative if they are given back
   */
  TokenBucket take(double tokens, double quota, long nowMs) {
    return new TokenBucket(window, Math.max(0, missing(quota, nowMs) + tokens), quota, nowMs);
  }

  /** How long the client has to use nothing until it has no debt; 0 if it has none. */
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

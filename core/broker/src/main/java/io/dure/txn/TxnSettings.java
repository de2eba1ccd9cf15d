package io.dure.txn;

/**
 * Transaction settings and limits.
 *
 * @param maxTimeoutMs the maximum timeout that a producer may request (inclusive)
 * @param timeoutSlackMs how long a transaction may exceed its timeout before it is aborted
 * @param expirationMs how long an unused transactional ID is retained
 * @param expiryCheckMs the interval at which expired IDs are removed
 * @param maxWaitMs how long a request waits for the previous transaction to complete before the
 *     client must retry
 * @param maxIds the maximum number of transactional IDs per shard
 * @param maxPartitions the maximum number of partitions per transaction
 */
public record TxnSettings(
    int maxTimeoutMs,
    long timeoutSlackMs,
    long expirationMs,
    long expiryCheckMs,
    long maxWaitMs,
    int maxIds,
    int maxPartitions) {
  public static final TxnSettings DEFAULTS =
      new TxnSettings(900_000, 10_000, 7L * 24 * 3_600_000, 600_000, 1_000, 100_000, 20_000);

  public TxnSettings with(
      int newMaxTimeoutMs, long newTimeoutSlackMs, long newExpirationMs, long newExpiryCheckMs) {
    return new TxnSettings(
        newMaxTimeoutMs,
        newTimeoutSlackMs,
        newExpirationMs,
        newExpiryCheckMs,
        maxWaitMs,
        maxIds,
        maxPartitions);
  }
}

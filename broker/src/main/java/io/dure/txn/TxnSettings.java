package io.dure.txn;

/**
 * Settings and limits of transactions.
 *
 * @param maxTimeoutMs longest timeout that a producer may request (inclusive)
 * @param expirationMs how long an unused transactional id is stored
 * @param expiryCheckMs interval at which expired ids are removed
 * @param patienceMs how long a request waits for the previous transaction to be finished, before
 *     the client has to retry
 * @param maxIds most transactional ids of one shard
 * @param maxPartitions most partitions of one transaction
 */
public record TxnSettings(
    int maxTimeoutMs,
    long expirationMs,
    long expiryCheckMs,
    long patienceMs,
    int maxIds,
    int maxPartitions) {
  public static final TxnSettings DEFAULTS =
      new TxnSettings(900_000, 7L * 24 * 3_600_000, 600_000, 100, 100_000, 20_000);

  public TxnSettings with(int newMaxTimeoutMs, long newExpirationMs, long newExpiryCheckMs) {
    return new TxnSettings(
        newMaxTimeoutMs, newExpirationMs, newExpiryCheckMs, patienceMs, maxIds, maxPartitions);
  }
}

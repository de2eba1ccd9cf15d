package io.dure.log.producer;

/**
 * Proof that the coordinator was asked about a producer's transaction; needed for the first batch
 * of the transaction on this partition (KIP-890). It is taken before the coordinator is asked. If a
 * marker of the producer is appended meanwhile, the guard is void, as the transaction that was
 * verified may be over. It is also void in another leader epoch.
 *
 * @param leaderEpoch the leader epoch in which it was taken
 * @param logEnd the log's end (exclusive) when it was taken
 */
public record VerificationGuard(int leaderEpoch, long logEnd) {
  /**
   * No verification. Sufficient for batches outside of transactions, or in one that is already open
   * here.
   */
  public static final VerificationGuard NONE = new VerificationGuard(-1, -1);
}

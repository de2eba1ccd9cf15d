package io.dure.log.producer;

/**
 * Proof that a producer's transaction was verified with the coordinator; required for the
 * transaction's first batch on this partition (KIP-890). It is created before the verification
 * request is sent. The guard becomes invalid if a marker for the producer is appended in the
 * meantime, because the verified transaction may have ended. It is also invalid in any other leader
 * epoch.
 *
 * @param leaderEpoch the leader epoch in which it was created
 * @param logEnd the log end offset (exclusive) when it was created
 */
public record VerificationGuard(int leaderEpoch, long logEnd) {
  /**
   * No verification. Sufficient for non-transactional batches and for transactions that are already
   * open on this partition.
   */
  public static final VerificationGuard NONE = new VerificationGuard(-1, -1);
}

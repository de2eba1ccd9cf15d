package io.dure.quorum;

import io.dure.base.Check;

/**
 * Timeouts of the metadata quorum. No safety rule depends on them.
 *
 * @param electionTimeoutMs a leader that has been silent for this long is considered failed; until
 *     then, voters do not vote for another node
 * @param electionJitterMs the maximum jitter, which varies by node and epoch so that voters rarely
 *     become candidates simultaneously
 * @param firstElectionMs how long a voter waits for a leader after startup
 * @param candidateTimeoutMs how long a candidate waits for a majority before it retries; extended
 *     to two round trips
 * @param resendMs the interval at which a candidate resends its vote requests
 * @param takeoverStepMs if the leader is known to have exited, the additional delay of each
 *     subsequent voter in order
 * @param checkQuorumMs a leader steps down if no majority has responded for this long
 * @param heartbeatIntervalMs the interval between the leader's heartbeats
 * @param maxDoublings the maximum number of times that {@code electionTimeoutMs} and {@code
 *     checkQuorumMs} are doubled if leaders repeatedly time out
 * @param uncleanRestartWaitMs how long a candidate with a bare majority waits for another voter
 *     after an unclean shutdown; 0 disables the wait
 */
public record QuorumSettings(
    long electionTimeoutMs,
    long electionJitterMs,
    long firstElectionMs,
    long candidateTimeoutMs,
    long resendMs,
    long takeoverStepMs,
    long checkQuorumMs,
    long heartbeatIntervalMs,
    int maxDoublings,
    long uncleanRestartWaitMs) {
  public static final QuorumSettings DEFAULT =
      new QuorumSettings(600, 300, 50, 200, 60, 50, 1_000, 100, 3, 0);

  public QuorumSettings {
    Check.that(
        electionTimeoutMs > 2 * heartbeatIntervalMs,
        "an election timeout of %d ms is too short",
        electionTimeoutMs);
    Check.that(electionJitterMs > 0, "electionJitterMs must be positive to avoid split votes");
    Check.that(
        checkQuorumMs >= electionTimeoutMs,
        "checkQuorumMs must not be less than electionTimeoutMs");
  }

  public QuorumSettings withUncleanRestartWaitMs(long waitMs) {
    return new QuorumSettings(
        electionTimeoutMs,
        electionJitterMs,
        firstElectionMs,
        candidateTimeoutMs,
        resendMs,
        takeoverStepMs,
        checkQuorumMs,
        heartbeatIntervalMs,
        maxDoublings,
        waitMs);
  }

  /**
   * Returns how long a voter waits after startup for connections to all other voters before it
   * votes.
   */
  long connectingMs() {
    return electionTimeoutMs / 2;
  }
}

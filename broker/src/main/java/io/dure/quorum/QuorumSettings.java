package io.dure.quorum;

import io.dure.base.Check;

/**
 * Timeouts of the metadata quorum. No safety rule depends on them.
 *
 * @param electionTimeoutMs a leader that was silent for so long is given up; before that, voters do
 *     not vote for another one
 * @param electionJitterMs up to so much is added, by node and epoch, so that voters rarely stand at
 *     the same time
 * @param firstElectionMs how long a voter waits for a leader after its start
 * @param candidateTimeoutMs how long a candidate waits for a majority before it starts again
 * @param resendMs how often it repeats its vote requests meanwhile
 * @param takeoverStepMs if the leader is known to have ended, each further voter in line waits so
 *     much longer
 * @param checkQuorumMs a leader steps down if no majority has answered it for so long
 * @param signOfLifeMs how often a leader sends a heartbeat
 * @param doublings how often {@code electionTimeoutMs} and {@code checkQuorumMs} are doubled at
 *     most, if leaders are given up for their silence again and again
 * @param uncleanRestartWaitMs how long a candidate with a bare majority waits for another voter
 *     after an unclean stop; 0: not at all
 */
public record QuorumSettings(
    long electionTimeoutMs,
    long electionJitterMs,
    long firstElectionMs,
    long candidateTimeoutMs,
    long resendMs,
    long takeoverStepMs,
    long checkQuorumMs,
    long signOfLifeMs,
    int doublings,
    long uncleanRestartWaitMs) {
  public static final QuorumSettings DEFAULT =
      new QuorumSettings(600, 300, 50, 200, 60, 50, 1_000, 100, 3, 0);

  public QuorumSettings {
    Check.that(
        electionTimeoutMs > 2 * signOfLifeMs,
        "an election timeout of %d ms is too short",
        electionTimeoutMs);
    Check.that(electionJitterMs > 0, "no jitter: voters would stand at once");
    Check.that(checkQuorumMs >= electionTimeoutMs, "a leader gives up before its voters do");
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
        signOfLifeMs,
        doublings,
        waitMs);
  }

  /**
   * How long a voter waits after its start until it is connected to all others, before it votes.
   */
  long connectingMs() {
    return electionTimeoutMs / 2;
  }
}

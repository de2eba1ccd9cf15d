package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * This node's candidacy: counts the votes, and decides when to start an election and when to resend
 * vote requests. {@link QuorumElection} acts on these decisions.
 */
final class ElectionAttempt {
  private static final CandidateState IDLE = new CandidateState.Idle();

  private final NodeId self;
  private final QuorumSettings settings;
  private CandidateState candidateState = IDLE;
  private int attempts;
  private int ledEpoch;
  private long deadlineMs;
  private long resendAtMs;
  private long roundTripMs;

  /**
   * @param epoch the newest epoch known to this node
   */
  ElectionAttempt(NodeId self, QuorumSettings settings, int epoch) {
    this.self = self;
    this.settings = settings;
    this.ledEpoch = epoch;
  }

  CandidateState state() {
    return candidateState;
  }

  boolean isIdle() {
    return candidateState instanceof CandidateState.Idle;
  }

  /**
   * Returns whether this node's own vote is still being written; the election cannot proceed until
   * it is durable.
   */
  boolean awaitsOwnVote() {
    return candidateState instanceof CandidateState.Vote(boolean requested, Set<NodeId> _)
        && !requested;
  }

  // ---- timeouts ----

  void setRoundTripMs(long ms) {
    roundTripMs = ms;
  }

  /** Returns how long a round of votes may take, without backoff and jitter. */
  long voteTimeoutMs() {
    return Math.max(settings.candidateTimeoutMs(), 2 * roundTripMs);
  }

  void setDeadline(long ms) {
    deadlineMs = ms;
  }

  void advanceDeadlineTo(long ms) {
    deadlineMs = Math.min(deadlineMs, ms);
  }

  void postponeDeadlineTo(long ms) {
    deadlineMs = Math.max(deadlineMs, ms);
  }

  boolean isExpired(long nowMs) {
    return nowMs >= deadlineMs;
  }

  boolean isResendDue(long nowMs) {
    return nowMs >= resendAtMs;
  }

  void onVotesRequested(long nowMs) {
    resendAtMs = nowMs + settings.resendMs();
  }

  /**
   * Restarts the election timer. The timeout is as long as a leader may be silent, and at least as
   * long as a winner may need to become the leader.
   */
  void resetTimer(long timeoutMs, int epoch, long nowMs) {
    long electingMs =
        Math.max(settings.electionTimeoutMs(), voteTimeoutMs()) * backoffFactor(epoch);
    deadlineMs = nowMs + Math.max(timeoutMs, electingMs) + jitterMs(epoch);
  }

  /** Excludes a pause of this process from the wait. */
  void excludePause(long ms) {
    deadlineMs += ms;
  }

  /**
   * Delays this node's candidacy, because another candidate would win. If their pre-votes have
   * crossed, the node with the higher ID gives up; otherwise both would vote for themselves.
   */
  void backOff(NodeId other, int epoch, long nowMs) {
    if (candidateState instanceof CandidateState.PreVote && other.compareTo(self) < 0) {
      abandon();
    }
    postponeDeadlineTo(nowMs + candidateTimeoutMs(epoch));
  }

  /**
   * Returns the backoff factor for election timeouts. It doubles with every epoch that passed
   * without a leader: votes arrived late, perhaps because of slow disks, and would be late again if
   * the next candidate used the same timeout. All voters see the same epochs, so they use the same
   * factor.
   */
  private int backoffFactor(int epoch) {
    return 1 << Math.clamp(epoch - ledEpoch - 1, 0, settings.maxDoublings());
  }

  private long candidateTimeoutMs(int epoch) {
    return voteTimeoutMs() * backoffFactor(epoch) + jitterMs(epoch);
  }

  // ---- candidacy ----

  void abandon() {
    candidateState = IDLE;
  }

  /** Ends the election, because a leader made contact or this node has become the leader. */
  void onLeaderElected(int epoch) {
    candidateState = IDLE;
    attempts = 0;
    ledEpoch = epoch;
  }

  void startPreVote(int next, int epoch, long nowMs) {
    candidateState = new CandidateState.PreVote(next, Set.of());
    attempts++;
    deadlineMs = nowMs + candidateTimeoutMs(epoch);
  }

  /** Records that this node's own vote is being written. */
  void startVote() {
    candidateState = new CandidateState.Vote(false, Set.of());
  }

  /** Records that this node's own vote is durable, so vote requests may be sent. */
  void onOwnVoteDurable(int epoch, long nowMs) {
    candidateState = new CandidateState.Vote(true, Set.of());
    deadlineMs = nowMs + candidateTimeoutMs(epoch);
  }

  /**
   * Counts a vote, which may be this node's own, and returns whether a majority of {@code voters}
   * has voted for this node.
   */
  boolean recordVote(NodeId from, List<NodeId> voters) {
    Set<NodeId> granted =
        switch (candidateState) {
          case CandidateState.Idle() -> Set.of();
          case CandidateState.PreVote(int _, Set<NodeId> before) -> before;
          case CandidateState.Vote(boolean _, Set<NodeId> before) -> before;
        };
    var now = new HashSet<>(granted);
    now.add(from);
    candidateState =
        switch (candidateState) {
          case CandidateState.Idle() -> candidateState;
          case CandidateState.PreVote(int next, Set<NodeId> _) ->
              new CandidateState.PreVote(next, Set.copyOf(now));
          case CandidateState.Vote(boolean requested, Set<NodeId> _) ->
              new CandidateState.Vote(requested, Set.copyOf(now));
        };
    long counted = voters.stream().filter(now::contains).count();
    return counted >= voters.size() / 2 + 1;
  }

  /**
   * Returns a jitter that differs by node, epoch and attempt, but is deterministic across
   * simulation runs.
   */
  private long jitterMs(int epoch) {
    long mixed = (self.value() * 31L + epoch) * 31L + attempts;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return Long.remainderUnsigned(
        mixed ^ (mixed >>> 31), settings.electionJitterMs() * backoffFactor(epoch));
  }
}

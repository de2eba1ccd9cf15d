package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * This node's candidacy: counts the votes, and decides when this node stands and when it asks
 * again. {@link QuorumElection} acts on that.
 */
final class ElectionAttempt {
  private static final CandidateState WAITS = new CandidateState.Idle();

  private final NodeId self;
  private final QuorumSettings settings;
  private CandidateState candidateState = WAITS;
  private int attempts;
  private int ledEpoch;
  private long standAtMs;
  private long resendAtMs;

  /** {@code epoch} is the newest that this node knows of. */
  ElectionAttempt(NodeId self, QuorumSettings settings, int epoch) {
    this.self = self;
    this.settings = settings;
    this.ledEpoch = epoch;
  }

  CandidateState state() {
    return candidateState;
  }

  boolean waits() {
    return candidateState instanceof CandidateState.Idle;
  }

  /**
   * Whether this node's own vote is still being written; nothing can be done before it is durable.
   */
  boolean awaitsOwnVote() {
    return candidateState instanceof CandidateState.Vote(boolean asked, Set<NodeId> _) && !asked;
  }

  // ---- patience ----

  void standAt(long ms) {
    standAtMs = ms;
  }

  void standNoLaterThan(long ms) {
    standAtMs = Math.min(standAtMs, ms);
  }

  void standNoEarlierThan(long ms) {
    standAtMs = Math.max(standAtMs, ms);
  }

  boolean isTime(long nowMs) {
    return nowMs >= standAtMs;
  }

  boolean isTimeToAskAgain(long nowMs) {
    return nowMs >= resendAtMs;
  }

  void onVotesRequested(long nowMs) {
    resendAtMs = nowMs + settings.resendMs();
  }

  /**
   * Restarts the wait for a leader. It lasts as long as a leader may be silent, and at least as
   * long as a winner may need to become the leader.
   */
  void waitFor(long timeoutMs, int epoch, long nowMs) {
    long electingMs = settings.electionTimeoutMs() * patience(epoch);
    standAtMs = nowMs + Math.max(timeoutMs, electingMs) + jitterMs(epoch);
  }

  /** Excludes a pause of this process from the wait. */
  void excludePause(long ms) {
    standAtMs += ms;
  }

  /** Another candidate would win: lets it go first. */
  void backOff(int epoch, long nowMs) {
    standNoEarlierThan(nowMs + candidateTimeoutMs(epoch));
  }

  /**
   * The factor by which an election may take longer than usual. It doubles with every epoch that
   * passed without a leader: votes came late, perhaps because disks are slow, and would be late
   * again if the next candidate asked as soon. All voters see the same epochs, so they wait equally
   * long.
   */
  private int patience(int epoch) {
    return 1 << Math.clamp(epoch - ledEpoch - 1, 0, settings.doublings());
  }

  private long candidateTimeoutMs(int epoch) {
    return settings.candidateTimeoutMs() * patience(epoch) + jitterMs(epoch);
  }

  // ---- standing ----

  void abandon() {
    candidateState = WAITS;
  }

  /** A leader was heard, or this node has become the leader. */
  void over(int epoch) {
    candidateState = WAITS;
    attempts = 0;
    ledEpoch = epoch;
  }

  void startPreVote(int next, int epoch, long nowMs) {
    candidateState = new CandidateState.PreVote(next, Set.of());
    attempts++;
    standAtMs = nowMs + candidateTimeoutMs(epoch);
  }

  /** This node's own vote is being written. */
  void startVote() {
    candidateState = new CandidateState.Vote(false, Set.of());
  }

  /** This node's own vote is durable: the others may be asked. */
  void onOwnVoteDurable(int epoch, long nowMs) {
    candidateState = new CandidateState.Vote(true, Set.of());
    standAtMs = nowMs + candidateTimeoutMs(epoch);
  }

  /**
   * Counts a vote, or this node's own one, and returns whether a majority of {@code voters} has
   * voted for this node.
   */
  boolean isEnoughWith(NodeId from, List<NodeId> voters) {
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
          case CandidateState.Vote(boolean asked, Set<NodeId> _) ->
              new CandidateState.Vote(asked, Set.copyOf(now));
        };
    long counted = voters.stream().filter(now::contains).count();
    return counted >= voters.size() / 2 + 1;
  }

  /** Differs by node, epoch and attempt, but not between two runs of a simulation. */
  private long jitterMs(int epoch) {
    long mixed = (self.value() * 31L + epoch) * 31L + attempts;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return Long.remainderUnsigned(
        mixed ^ (mixed >>> 31), settings.electionJitterMs() * patience(epoch));
  }
}

package io.dure.quorum;

import io.dure.base.AdaptiveTimeout;
import io.dure.base.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * When the leader and the other members were last heard, which processes are known to have ended,
 * and how long a silence may last. Owned by its {@link Quorum}.
 */
final class QuorumLiveness {
  static final long LONG_AGO = Long.MIN_VALUE / 2;

  private final NodeId self;
  private final QuorumSettings settings;
  private final AdaptiveTimeout adaptiveTimeout;
  private final Map<NodeId, Long> heardMs = new HashMap<>();
  private final Set<NodeId> gone = new HashSet<>();
  private long leaderHeardMs = LONG_AGO;
  private int cededEpoch = -1;

  QuorumLiveness(NodeId self, QuorumSettings settings) {
    this.self = self;
    this.settings = settings;
    this.adaptiveTimeout = new AdaptiveTimeout(settings.electionTimeoutMs(), settings.doublings());
  }

  /**
   * {@code epoch} is over. If its leader is not known to have ended and did not ask for a transfer,
   * it was given up for its silence alone, and repetitions make the timeouts longer.
   */
  void succeeded(Optional<NodeId> leader, int epoch, long nowMs) {
    leader
        .filter(node -> !isGone(node) && !isTransferRequested(epoch))
        .ifPresent(_ -> adaptiveTimeout.tried(nowMs));
  }

  /** The leader of {@code epoch} has asked for a transfer of leadership. */
  void ceded(int epoch) {
    cededEpoch = Math.max(cededEpoch, epoch);
  }

  /** The transfer has ended. */
  void leadsOn() {
    cededEpoch = -1;
  }

  /**
   * True if the leader of {@code epoch}, or of a later epoch, asked for a transfer of leadership.
   * Voters then need not wait until that leader has been silent for an election timeout.
   */
  boolean isTransferRequested(int epoch) {
    return cededEpoch >= epoch;
  }

  int cededEpoch() {
    return cededEpoch;
  }

  /** The factor by which timeouts are longer than usual. */
  int patience(long nowMs) {
    return adaptiveTimeout.factor(nowMs);
  }

  long electionTimeoutMs(long nowMs) {
    return adaptiveTimeout.waitMs(nowMs);
  }

  /** Excludes a pause of this process from the silence of all others. */
  void excludePause(long ms) {
    leaderHeardMs = later(leaderHeardMs, ms);
    heardMs.replaceAll((_, atMs) -> later(atMs, ms));
  }

  private static long later(long atMs, long byMs) {
    return atMs == LONG_AGO ? LONG_AGO : atMs + byMs;
  }

  void back(NodeId peer) {
    gone.remove(peer);
  }

  void onGone(NodeId peer) {
    gone.add(peer);
    heardMs.put(peer, LONG_AGO);
  }

  boolean isGone(NodeId peer) {
    return gone.contains(peer);
  }

  /** The peer has answered this leader in its epoch. */
  void onResponse(NodeId peer, long nowMs) {
    Long beforeMs = heardMs.put(peer, nowMs);
    if (beforeMs != null) {
      outlasted(nowMs - beforeMs, settings.checkQuorumMs(), nowMs);
    }
  }

  /**
   * A peer was heard again before its silence had lasted for the timeout. If that was close, the
   * timeouts become longer for a while.
   */
  private void outlasted(long silenceMs, long usualMs, long nowMs) {
    if (silenceMs < usualMs * patience(nowMs)) {
      adaptiveTimeout.outlasted(silenceMs, nowMs);
    }
  }

  /**
   * This node has become the leader: the silence of all voters is measured from now on, except
   * those that are known to have ended.
   */
  void onLeadershipStarted(List<NodeId> voters, long nowMs) {
    voters.forEach(voter -> heardMs.put(voter, isGone(voter) ? LONG_AGO : nowMs));
  }

  /** The silence of new voters is measured from now on. */
  void votesFromNow(List<NodeId> voters, long nowMs) {
    voters.forEach(voter -> heardMs.putIfAbsent(voter, isGone(voter) ? LONG_AGO : nowMs));
  }

  /** Whether this leader has heard from a majority lately. */
  boolean hasMajorityContact(List<NodeId> voters, long nowMs) {
    long withinMs = settings.checkQuorumMs() * patience(nowMs);
    int heard = 0;
    for (NodeId voter : voters) {
      if (voter.equals(self) || nowMs - heardMs.getOrDefault(voter, LONG_AGO) < withinMs) {
        heard++;
      }
    }
    return heard >= voters.size() / 2 + 1;
  }

  void leader(long nowMs) {
    outlasted(nowMs - leaderHeardMs, settings.electionTimeoutMs(), nowMs);
    leaderHeardMs = nowMs;
  }

  /** Whether no leader is known, or it has ended, or it was silent for an election timeout. */
  boolean leaderMissing(Optional<NodeId> leader, long nowMs) {
    return leader.isEmpty()
        || isGone(leader.get())
        || leaderSilentFor(nowMs, electionTimeoutMs(nowMs));
  }

  /** Whether no leader at all was heard for {@code ms}. */
  boolean leaderSilentFor(long nowMs, long ms) {
    return nowMs - leaderHeardMs >= ms;
  }
}

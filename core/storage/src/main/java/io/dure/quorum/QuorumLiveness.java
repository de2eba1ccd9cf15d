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
 * Tracks the last contact with the leader and the other members, the processes that are known to
 * have exited, and the current timeouts. Owned by its {@link Quorum}.
 */
final class QuorumLiveness {
  static final long LONG_AGO = Long.MIN_VALUE / 2;

  private final NodeId self;
  private final QuorumSettings settings;
  private final AdaptiveTimeout adaptiveTimeout;
  private final Map<NodeId, Long> lastContactMs = new HashMap<>();
  private final Set<NodeId> gone = new HashSet<>();
  private long leaderContactMs = LONG_AGO;
  private int transferEpoch = -1;

  QuorumLiveness(NodeId self, QuorumSettings settings) {
    this.self = self;
    this.settings = settings;
    this.adaptiveTimeout =
        new AdaptiveTimeout(settings.electionTimeoutMs(), settings.maxDoublings());
  }

  /**
   * Records that {@code epoch} has ended. If its leader is not known to have exited and did not
   * request a transfer, it was replaced only because of a timeout; repeated occurrences extend the
   * timeouts.
   */
  void onEpochEnded(Optional<NodeId> epochLeader, int epoch, long nowMs) {
    epochLeader
        .filter(node -> !isGone(node) && !isTransferRequested(epoch))
        .ifPresent(_ -> adaptiveTimeout.recordTimeout(nowMs));
  }

  /** Records that the leader of {@code epoch} has requested a leadership transfer. */
  void onTransferRequested(int epoch) {
    transferEpoch = Math.max(transferEpoch, epoch);
  }

  /** Records that the transfer has ended. */
  void onTransferEnded() {
    transferEpoch = -1;
  }

  /**
   * Returns whether the leader of {@code epoch}, or of a later epoch, requested a leadership
   * transfer. Voters then need not wait until that leader has been silent for an election timeout.
   */
  boolean isTransferRequested(int epoch) {
    return transferEpoch >= epoch;
  }

  int transferEpoch() {
    return transferEpoch;
  }

  /** Returns the factor by which the timeouts are currently extended. */
  int timeoutFactor(long nowMs) {
    return adaptiveTimeout.factor(nowMs);
  }

  long electionTimeoutMs(long nowMs) {
    return adaptiveTimeout.timeoutMs(nowMs);
  }

  /** Excludes a pause of this process from the silence of all peers. */
  void excludePause(long ms) {
    leaderContactMs = later(leaderContactMs, ms);
    lastContactMs.replaceAll((_, atMs) -> later(atMs, ms));
  }

  private static long later(long atMs, long byMs) {
    return atMs == LONG_AGO ? LONG_AGO : atMs + byMs;
  }

  void onAlive(NodeId peer) {
    gone.remove(peer);
  }

  void onGone(NodeId peer) {
    gone.add(peer);
    lastContactMs.put(peer, LONG_AGO);
  }

  boolean isGone(NodeId peer) {
    return gone.contains(peer);
  }

  /** Records that the peer has responded to this leader in its epoch. */
  void onResponse(NodeId peer, long nowMs) {
    Long beforeMs = lastContactMs.put(peer, nowMs);
    if (beforeMs != null) {
      recordSilence(nowMs - beforeMs, settings.checkQuorumMs(), nowMs);
    }
  }

  /**
   * Records that a peer made contact before it timed out. After a near miss, the timeouts are
   * temporarily extended.
   */
  private void recordSilence(long silenceMs, long usualMs, long nowMs) {
    if (silenceMs < usualMs * timeoutFactor(nowMs)) {
      adaptiveTimeout.recordNearMiss(silenceMs, nowMs);
    }
  }

  /**
   * Records that this node has become the leader. The timeouts of all voters start now, except for
   * voters that are known to have exited.
   */
  void onLeadershipStarted(List<NodeId> voters, long nowMs) {
    voters.forEach(voter -> lastContactMs.put(voter, isGone(voter) ? LONG_AGO : nowMs));
  }

  /** Starts the timeouts of new voters. */
  void onVotersChanged(List<NodeId> voters, long nowMs) {
    voters.forEach(voter -> lastContactMs.putIfAbsent(voter, isGone(voter) ? LONG_AGO : nowMs));
  }

  /** Returns whether this leader has had recent contact with a majority. */
  boolean hasMajorityContact(List<NodeId> voters, long nowMs) {
    long withinMs = settings.checkQuorumMs() * timeoutFactor(nowMs);
    int reachable = 0;
    for (NodeId voter : voters) {
      if (voter.equals(self) || nowMs - lastContactMs.getOrDefault(voter, LONG_AGO) < withinMs) {
        reachable++;
      }
    }
    return reachable >= voters.size() / 2 + 1;
  }

  void onLeaderContact(long nowMs) {
    recordSilence(nowMs - leaderContactMs, settings.electionTimeoutMs(), nowMs);
    leaderContactMs = nowMs;
  }

  /**
   * Returns whether the leader is unknown, has exited, or has been silent for an election timeout.
   */
  boolean leaderMissing(Optional<NodeId> knownLeader, long nowMs) {
    return knownLeader.isEmpty()
        || isGone(knownLeader.get())
        || leaderSilentFor(nowMs, electionTimeoutMs(nowMs));
  }

  /** Returns whether there was no contact with any leader for {@code ms}. */
  boolean leaderSilentFor(long nowMs, long ms) {
    return nowMs - leaderContactMs >= ms;
  }
}

package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The connections to the other voters since this process started. At the start of the first
 * connection, a peer reports if this voter's data directory is stale and therefore lacks votes and
 * other promises. Until all peers have had the chance to do so, this voter makes no promises,
 * because a second vote in an epoch could elect a second leader. Owned by its {@link Quorum}.
 *
 * <p>An unreachable voter delays the start by 0.3 s.
 */
final class InitialConnections {
  /**
   * The maximum time counted between two ticks. If this process was paused, connections may have
   * been established without its noticing.
   */
  private static final long MAX_TICK_MS = 50;

  private final NodeId self;
  private final long maxWaitMs;
  private final Set<NodeId> peers = new HashSet<>();
  private long waitedMs;

  /**
   * @param maxWaitMs the maximum time to wait for an unreachable voter, because elections must not
   *     require all voters. The time is measured from the first connection, since all other voters
   *     may have been started later than this one.
   */
  InitialConnections(NodeId self, long maxWaitMs) {
    this.self = self;
    this.maxWaitMs = maxWaitMs;
  }

  /** Records that the peer is connected or that its process has exited. */
  void onPeer(NodeId peer) {
    peers.add(peer);
  }

  void advanceTime(long ms) {
    if (!peers.isEmpty()) {
      waitedMs += Math.min(ms, MAX_TICK_MS);
    }
  }

  /** Returns whether some voter may still report that this data directory is stale. */
  boolean isWaiting(List<NodeId> voters) {
    return waitedMs < maxWaitMs
        && voters.stream().anyMatch(voter -> !voter.equals(self) && !peers.contains(voter));
  }
}

package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The connections to the other voters since this process started. A peer says at the beginning of
 * the first one if this voter's data folder is older than it should be, so that votes and other
 * promises are missing in it. Until all peers could say so, this voter makes no promise: a second
 * vote in an epoch could elect a second leader. Owned by its {@link Quorum}.
 */
final class InitialConnections {
  /**
   * The most that counts of the time between two ticks. If this process was paused, connections may
   * have been made meanwhile without its noticing.
   */
  private static final long LONGEST_TICK_MS = 50;

  private final NodeId self;
  private final long longestWaitMs;
  private final Set<NodeId> peers = new HashSet<>();
  private long waitedMs;

  /**
   * @param longestWaitMs after this time a voter that cannot be reached is waited for no longer:
   *     elections must not need all voters. The time begins with the first connection, since all
   *     others may have been started later than this voter.
   */
  InitialConnections(NodeId self, long longestWaitMs) {
    this.self = self;
    this.longestWaitMs = longestWaitMs;
  }

  /** There is a connection to the peer, or its process has ended. */
  void onPeer(NodeId peer) {
    peers.add(peer);
  }

  void advanceTime(long ms) {
    if (!peers.isEmpty()) {
      waitedMs += Math.min(ms, LONGEST_TICK_MS);
    }
  }

  /** Whether some voter may still say that this data folder is too old. */
  boolean areAwaited(List<NodeId> voters) {
    return waitedMs < longestWaitMs
        && voters.stream().anyMatch(voter -> !voter.equals(self) && !peers.contains(voter));
  }
}

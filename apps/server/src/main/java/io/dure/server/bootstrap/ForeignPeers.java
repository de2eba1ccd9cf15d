package io.dure.server.bootstrap;

import io.dure.server.directory.MetaProperties;
import io.dure.wire.PeerHello;
import java.util.Optional;

/**
 * Decides which side gives way when brokers of different clusters meet. The order of their starts
 * is no evidence: a broker whose volume is missing can found a cluster before the real members
 * return.
 */
public final class ForeignPeers {
  private ForeignPeers() {}

  /**
   * Returns whether a rejection by this peer may end the broker's startup. A member of a cluster
   * with other brokers accepts such a verdict only from that cluster.
   *
   * @param peer empty if the peer has not identified itself
   */
  public static boolean mayEndStartup(MetaProperties own, Optional<PeerHello> peer) {
    return !own.hasPeers() || peer.flatMap(PeerHello::cluster).equals(own.cluster());
  }

  /**
   * Returns whether this broker runs a cluster of its own in the place of a member of the peer's
   * cluster. It then receives that cluster's clients, and must stop.
   */
  public static boolean isClaimedBy(MetaProperties own, PeerHello self, PeerHello peer) {
    return self.isOnlyFounder()
        && !own.hasPeers()
        && peer.cluster().isPresent()
        && !peer.cluster().equals(own.cluster())
        && peer.lists(self);
  }
}

package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.net.peer.PeerLinks;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Passes the addresses of the other brokers from the metadata to the links, and stores them for the
 * next startup and for the hellos. Confined to the main thread.
 */
public final class Members {
  private final NodeIdentity identity;
  private final PeerLinks peers;
  private Map<NodeId, Endpoint> known = Map.of();
  private boolean wasCurrent;

  public Members(NodeIdentity identity, PeerLinks peers) {
    this.identity = identity;
    this.peers = peers;
  }

  public void onImage(ClusterImage image) {
    Map<NodeId, Endpoint> others = new LinkedHashMap<>();
    boolean isCurrent = false;
    for (BrokerImage broker : image.brokers()) {
      if (broker.node().equals(identity.node())) {
        isCurrent = broker.process().equals(identity.hello().process());
      } else {
        others.put(broker.node(), broker.endpoint());
      }
    }
    if (isCurrent == wasCurrent && others.equals(known)) {
      return;
    }
    known = others;
    wasCurrent = isCurrent;
    peers.onMembers(others, isCurrent);
    if (!others.isEmpty()) {
      identity.store(identity.meta().withMembers(others));
      peers.setHello(identity.hello());
    }
  }
}

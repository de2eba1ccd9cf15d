package io.dure.server.listener;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.request.ClientAddresses;
import io.dure.metadata.BrokerImage;
import io.dure.wire.ListenerAddress;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells clients the addresses of the listener by which they came. Those of the listener that
 * brokers use are in the metadata; the others are told from broker to broker in their hellos. Safe
 * for all threads.
 */
public final class ListenerAddresses implements ClientAddresses {
  /**
   * A listener of this node.
   *
   * @param bound where it listens
   * @param followsClient whether each client is told the address that it used itself
   */
  record Own(ListenerAddress told, Endpoint bound, boolean followsClient) {}

  private final NodeId self;
  private final List<Own> own;
  private final Map<NodeId, List<ListenerAddress>> ofPeers = new ConcurrentHashMap<>();

  /**
   * @param own the listeners of this node; the first one is for brokers, too
   */
  ListenerAddresses(NodeId self, List<Own> own) {
    this.self = self;
    this.own = List.copyOf(own);
  }

  /** The address at which other brokers reach this one. */
  public Endpoint main() {
    return own.getFirst().told().address();
  }

  /** The listeners that are for clients alone. */
  public List<ListenerAddress> further() {
    return own.stream().skip(1).map(Own::told).toList();
  }

  public void met(PeerHello peer) {
    if (!peer.furtherListeners().equals(ofPeers.getOrDefault(peer.node(), List.of()))) {
      ofPeers.put(peer.node(), peer.furtherListeners());
    }
  }

  @Override
  public Optional<Endpoint> of(BrokerImage broker, Endpoint arrivedAt) {
    Own listener = find(arrivedAt);
    if (broker.node().equals(self) && !arrivedAt.host().isEmpty() && listener.followsClient()) {
      return Optional.of(arrivedAt);
    }
    if (listener.equals(own.getFirst())) {
      return Optional.of(broker.endpoint());
    }
    return broker.node().equals(self)
        ? Optional.of(listener.told().address())
        : ofPeers.getOrDefault(broker.node(), List.of()).stream()
            .filter(each -> each.name().equals(listener.told().name()))
            .map(ListenerAddress::address)
            .findFirst();
  }

  private Own find(Endpoint arrivedAt) {
    if (own.size() == 1) {
      return own.getFirst();
    }
    List<Own> samePort =
        own.stream().filter(each -> each.bound().port() == arrivedAt.port()).toList();
    return samePort.stream()
        .filter(each -> each.bound().host().equals(arrivedAt.host()))
        .findFirst()
        .or(() -> samePort.stream().findFirst())
        .orElse(own.getFirst());
  }
}

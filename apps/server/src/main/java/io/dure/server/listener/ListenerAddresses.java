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
 * Provides each client with the broker addresses for the listener that it connected to.
 * Inter-broker listener addresses are in the metadata; brokers exchange the others in their hellos.
 * Thread-safe.
 */
public final class ListenerAddresses implements ClientAddresses {
  /**
   * A listener of this node.
   *
   * @param bound the address that it is bound to
   * @param followsClient whether each client is given the address that it connected to
   */
  record LocalListener(ListenerAddress advertised, Endpoint bound, boolean followsClient) {}

  private final NodeId self;
  private final List<LocalListener> own;
  private final Map<NodeId, List<ListenerAddress>> peerListeners = new ConcurrentHashMap<>();

  /**
   * @param own the listeners of this node; the first is also the inter-broker listener
   */
  ListenerAddresses(NodeId self, List<LocalListener> own) {
    this.self = self;
    this.own = List.copyOf(own);
  }

  /** Returns the address at which other brokers reach this broker. */
  public Endpoint main() {
    return own.getFirst().advertised().address();
  }

  /** Returns the client-only listeners. */
  public List<ListenerAddress> clientListeners() {
    return own.stream().skip(1).map(LocalListener::advertised).toList();
  }

  public void onHello(PeerHello peer) {
    if (!peer.furtherListeners().equals(peerListeners.getOrDefault(peer.node(), List.of()))) {
      peerListeners.put(peer.node(), peer.furtherListeners());
    }
  }

  @Override
  public Optional<Endpoint> of(BrokerImage broker, Endpoint arrivedAt) {
    LocalListener listener = find(arrivedAt);
    if (broker.node().equals(self) && !arrivedAt.host().isEmpty() && listener.followsClient()) {
      return Optional.of(arrivedAt);
    }
    if (listener.equals(own.getFirst())) {
      return Optional.of(broker.endpoint());
    }
    return broker.node().equals(self)
        ? Optional.of(listener.advertised().address())
        : peerListeners.getOrDefault(broker.node(), List.of()).stream()
            .filter(each -> each.name().equals(listener.advertised().name()))
            .map(ListenerAddress::address)
            .findFirst();
  }

  private LocalListener find(Endpoint arrivedAt) {
    if (own.size() == 1) {
      return own.getFirst();
    }
    List<LocalListener> samePort =
        own.stream().filter(each -> each.bound().port() == arrivedAt.port()).toList();
    return samePort.stream()
        .filter(each -> each.bound().host().equals(arrivedAt.host()))
        .findFirst()
        .or(() -> samePort.stream().findFirst())
        .orElse(own.getFirst());
  }
}

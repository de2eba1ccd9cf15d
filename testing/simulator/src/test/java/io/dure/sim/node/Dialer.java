package io.dure.sim.node;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.link.ControlLinks;
import io.dure.link.PeerProcess;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.sim.SimLinks;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Runs the production {@link ControlLinks} of one process on its first event loop, and performs its
 * attempts to connect, as {@code ControlConnections} does with sockets.
 */
final class Dialer implements ControlLinks.Host {
  private static final long TIMEOUT_MS = 2_500;

  private final SimNode sim;
  private final PeerProcess self;
  private final Streams streams;
  private final Addresses addresses;
  private final SimLinks sites;
  private final SimRng rng;
  private final ControlLinks links;
  private Map<NodeId, Endpoint> members = Map.of();
  private boolean wasCurrent;

  Dialer(SimNode sim, Streams streams, Addresses addresses, SimLinks sites, SimRng rng) {
    this.sim = sim;
    this.self = new PeerProcess(sim.id(), sim.process(), addresses.addressOf(sim.id()));
    this.streams = streams;
    this.addresses = addresses;
    this.sites = sites;
    this.rng = rng;
    this.links = new ControlLinks(self::endpoint, this);
  }

  SimNode sim() {
    return sim;
  }

  void start() {
    var configured = addresses.all();
    sim.loop().execute(() -> configured.forEach(links::addConfigured));
    onImage(sim.node().image());
    sim.node().onImage(this::onImage);
  }

  private void onImage(ClusterImage image) {
    Map<NodeId, Endpoint> others = new TreeMap<>();
    image.brokers().forEach(broker -> others.put(broker.node(), broker.endpoint()));
    others.remove(sim.id());
    boolean isCurrent =
        image.broker(sim.id()).map(BrokerImage::process).equals(Optional.of(self.process()));
    if (isCurrent != wasCurrent || !others.equals(members)) {
      members = others;
      wasCurrent = isCurrent;
      sim.loop().execute(() -> links.onMembers(others, isCurrent));
    }
  }

  /** Called on the loop when the stream to a peer has closed. */
  void onDisconnected(NodeId peer) {
    links.onDisconnected(peer);
  }

  /** Called when a stream from a peer has closed. */
  void onIncomingClosed(NodeId peer) {
    sim.loop()
        .execute(() -> {
          if (!streams.isConnected(peer, sim.id())) {
            links.onIncomingClosed(peer);
          }
        });
  }

  @Override
  public void connect(Endpoint address) {
    var attempt = new Attempt(address);
    schedule(rng.between(1, 20), attempt::send);
    schedule(TIMEOUT_MS, () -> attempt.end(() -> links.onFailure(address, false)));
  }

  @Override
  public void disconnect(NodeId node, String reason) {
    streams.discard(sim.id(), node);
  }

  @Override
  public void onExit(NodeId node) {
    sim.node().peerGone(node);
  }

  @Override
  public void schedule(long delayMs, Runnable task) {
    sim.loop().schedule(delayMs, task);
  }

  private final class Attempt {
    private final Endpoint address;
    private final int machine;
    private boolean hasEnded;

    Attempt(Endpoint address) {
      this.address = address;
      this.machine = addresses.resolve(address);
    }

    void end(Runnable outcome) {
      if (!hasEnded) {
        hasEnded = true;
        outcome.run();
      }
    }

    void send() {
      if (hasEnded) {
        return;
      }
      Optional<NodeId> listener = addresses.listenerAt(machine, address.port());
      if (listener.isEmpty() && !streams.hasVanished(machine)) {
        end(() -> links.onRefused(address));
      } else if (listener.isEmpty() || streams.isBlocked(sim.id(), listener.get())) {
        schedule(rng.between(50, 100), this::send);
      } else {
        Dialer responder = streams.dialerOf(listener.get());
        responder.schedule(sites.connectMs(sim.id(), listener.get()), () -> greet(responder));
      }
    }

    /** Runs on the responder's loop, which a freeze or a stall delays. */
    private void greet(Dialer responder) {
      if (responder.equals(Dialer.this)) {
        end(() -> links.onRejection(address, self));
      } else if (!hasEnded && !sim.isDead()) {
        responder.links.onIncoming(self);
        sim.loop().execute(() -> end(() -> onWelcome(responder)));
      }
    }

    private void onWelcome(Dialer responder) {
      if (responder.sim.isDead()) {
        links.onFailure(address, false);
      } else if (links.onWelcome(address, responder.self) == ControlLinks.Verdict.OPEN) {
        streams.open(Dialer.this, responder);
      } else {
        responder.onIncomingClosed(sim.id());
      }
    }
  }
}

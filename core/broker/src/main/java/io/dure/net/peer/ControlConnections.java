package io.dure.net.peer;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.link.ControlLinks;
import io.dure.link.PeerProcess;
import io.dure.net.InboundConnections;
import io.dure.net.SocketLoop;
import io.dure.net.peer.ConnectionFailure.Kind;
import io.dure.wire.PeerHello;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control connections that this broker opens, as {@link ControlLinks} decides. Confined to the
 * first event loop, except for {@link #find}.
 */
final class ControlConnections implements ControlLinks.Host {
  // Operators select these messages by the name of the logger.
  private static final Logger log = LoggerFactory.getLogger("io.dure.net.peer.PeerLinks");

  /** The outgoing connections to a peer, and the bytes that wait on its control connection. */
  record Open(PeerConnection control, AtomicLong controlBytes, ReplicationLinks replication) {
    long waitingBytes() {
      return controlBytes.get() + replication.queuedBytes();
    }
  }

  private final List<SocketLoop> loops;
  private final SocketLoop sockets;
  private final InboundConnections inbound;
  private final Supplier<PeerHello> self;
  private final PeerEvents events;
  private final LinkMonitor monitor;
  private final ControlLinks links;
  private final Map<NodeId, Open> open = new ConcurrentHashMap<>();

  /** The addresses whose other handshake version has been reported. */
  private final Set<Endpoint> otherVersions = new HashSet<>();

  /** The peers whose last control connection was dead. */
  private final Set<NodeId> timedOut = new HashSet<>();

  private boolean isClosed;

  ControlConnections(
      List<SocketLoop> loops,
      InboundConnections inbound,
      Supplier<PeerHello> self,
      PeerEvents events,
      LinkMonitor monitor) {
    this.loops = List.copyOf(loops);
    this.sockets = loops.getFirst();
    this.inbound = inbound;
    this.self = self;
    this.events = events;
    this.monitor = monitor;
    this.links = new ControlLinks(() -> self.get().endpoint(), this);
    monitor.start(sockets.loop());
  }

  static PeerProcess processOf(PeerHello hello) {
    return new PeerProcess(hello.node(), hello.process(), hello.endpoint());
  }

  ControlLinks links() {
    return links;
  }

  Optional<Open> find(NodeId peer) {
    return Optional.ofNullable(open.get(peer));
  }

  void reopenAll() {
    List.copyOf(open.keySet()).forEach(this::reopen);
  }

  void reopen(NodeId peer) {
    find(peer).ifPresent(it -> it.control().close("reconnecting to repeat the handshake"));
  }

  /** Closes the connections permanently. */
  void close() {
    isClosed = true;
    List.copyOf(open.keySet()).forEach(peer -> disconnect(peer, "this broker is stopping"));
  }

  @Override
  public void connect(Endpoint address) {
    if (!isClosed) {
      var attempt = new Attempt(address);
      new PeerConnection(address, sockets, inbound, attempt.queuedBytes, attempt).dial();
    }
  }

  @Override
  public void disconnect(NodeId node, String reason) {
    Open closed = open.remove(node);
    if (closed != null) {
      Endpoint address = closed.control().address();
      String cause = reason.isEmpty() ? "closed by the peer" : reason;
      log.info("disconnected from broker {} at {}: {}", node.value(), address, cause);
      closed.control().discard();
      closed.replication().close();
    }
  }

  @Override
  public void onExit(NodeId node) {
    log.info("broker {} has stopped", node.value());
    timedOut.remove(node);
    monitor.forget(node);
    events.onPeerExited(node);
  }

  @Override
  public void schedule(long delayMs, Runnable task) {
    sockets.loop().schedule(delayMs, task);
  }

  /** The owner of one connection. */
  private final class Attempt implements PeerConnection.Owner {
    private final Endpoint address;
    private final AtomicLong queuedBytes = new AtomicLong();

    /** The broker whose link this connection has become. */
    private Optional<NodeId> linked = Optional.empty();

    Attempt(Endpoint address) {
      this.address = address;
    }

    @Override
    public PeerHello self() {
      return self.get();
    }

    @Override
    public void onResponse(PeerConnection connection, PeerHello.Response response) {
      if (!isClosed) {
        switch (response) {
          case PeerHello.Response.Rejection(String reason, PeerHello peer) ->
              onRejection(peer, reason);
          case PeerHello.Response.Welcome(PeerHello peer) ->
              ClusterMembershipCheck.rejection(self(), peer)
                  .ifPresentOrElse(
                      reason -> onRejection(peer, reason), () -> onWelcome(connection, peer));
        }
      }
      if (linked.isEmpty()) {
        connection.discard();
      }
    }

    private void onRejection(PeerHello peer, String reason) {
      if (!links.onRejection(address, processOf(peer))) {
        logWrongResponder(peer);
      } else if (!peer.process().equals(self().process())) {
        events.onHelloRejected(Optional.of(peer), reason);
      }
    }

    private void onWelcome(PeerConnection connection, PeerHello peer) {
      events.accepted(address);
      otherVersions.remove(address);
      switch (links.onWelcome(address, processOf(peer))) {
        case OPEN -> open(connection, peer);
        case DUPLICATE -> log.debug("{} leads to broker {} again", address, peer.node().value());
        case WRONG_RESPONDER -> logWrongResponder(peer);
      }
    }

    private void logWrongResponder(PeerHello peer) {
      inbound
          .rejections()
          .connectFailed(
              address,
              ("broker %d, which advertises %s, has responded instead. The name may still resolve"
                      + " to a former IP address, and is resolved again for each attempt")
                  .formatted(peer.node().value(), peer.endpoint()));
    }

    private void open(PeerConnection connection, PeerHello peer) {
      NodeId node = peer.node();
      linked = Optional.of(node);
      connection.open();
      var replication =
          new ReplicationLinks(
              loops,
              inbound,
              connection,
              peer,
              self,
              () -> events.connected(node),
              () -> monitor.onSilence(node));
      if (timedOut.remove(node)) {
        replication.avoidControlConnection();
      }
      open.put(node, new Open(connection, queuedBytes, replication));
      monitor.onOpened(node, connection);
      log.info("connected to broker {} at {}", node.value(), address);
      events.onPeerHello(peer);
      peer.missing().ifPresent(events::onMissingProcess);
      events.connected(node);
    }

    @Override
    public void onClosed(ConnectionFailure failure) {
      if (linked.isPresent()) {
        if (failure.kind() == Kind.SILENT) {
          timedOut.add(linked.get());
          monitor.onSilence(linked.get());
        }
        disconnect(linked.get(), failure.reason());
        links.onDisconnected(linked.get());
        return;
      }
      log.debug("cannot connect to {}: {}", address, failure.reason());
      switch (failure.kind()) {
        case REFUSED -> links.onRefused(address);
        case LOGIN_REJECTED, OTHER_NAME, OTHER_VERSION -> links.onFailure(address, true);
        case CLOSED_IMMEDIATELY, NOT_TRUSTED, SILENT, OTHER -> links.onFailure(address, false);
      }
      report(failure);
    }

    private void report(ConnectionFailure failure) {
      switch (failure.kind()) {
        case CLOSED_IMMEDIATELY -> events.onClosedImmediately(address);
        case OTHER_NAME, NOT_TRUSTED, LOGIN_REJECTED -> {
          inbound.rejections().connectFailed(address, failure.reason());
          // With TLS, a wrong responder fails in the handshake.
          if (failure.kind() != Kind.OTHER_NAME || !links.isAdvertised(address)) {
            events.onAuthenticationFailed(address, failure.reason());
          }
        }
        case OTHER_VERSION -> {
          if (otherVersions.add(address)) {
            events.onHelloRejected(
                Optional.empty(), "the broker at %s: %s".formatted(address, failure.reason()));
          }
          events.onAuthenticationFailed(address, failure.reason());
        }
        case REFUSED, SILENT, OTHER -> {}
      }
    }

    @Override
    public void onQueueDrained() {
      linked.ifPresent(events::connected);
    }
  }
}

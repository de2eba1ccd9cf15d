package io.dure.net.peer;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.codec.MalformedData;
import io.dure.memory.MemoryBudgets;
import io.dure.net.BrokerSecurity;
import io.dure.net.Connection;
import io.dure.net.InboundConnections;
import io.dure.net.NetSettings;
import io.dure.net.SocketLoop;
import io.dure.runtime.peer.Outbox;
import io.dure.runtime.peer.PeerCodec;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections between this broker and its peers. A broker sends only on connections that it has
 * opened: a control connection to each peer, which is confined to the first event loop, and the
 * {@link ReplicationLinks} that last as long as that connection. Thread-safe.
 */
public final class PeerLinks implements Outbox {
  private static final Logger log = LoggerFactory.getLogger(PeerLinks.class);

  /** Messages sent together share a frame up to this size. */
  private static final int FRAME_BYTES = 4 << 20;

  private static final String NO_CONTROL_CONNECTION = "the broker has no control connection";

  /** The outgoing connections to a peer, and the bytes that wait on its control connection. */
  private record Open(PeerLink control, AtomicLong controlBytes, ReplicationLinks replication) {}

  private final List<SocketLoop> loops;
  private final SocketLoop sockets;
  private final Clock clock;
  private final PeerEvents events;
  private final InboundConnections inboundConnections;
  private volatile PeerHello self;
  private final Map<NodeId, Open> openLinks = new ConcurrentHashMap<>();

  // Confined to the first event loop.
  private final Map<Endpoint, PeerLink> links = new HashMap<>();
  private boolean closed;

  private final IncomingStreams incoming = new IncomingStreams();

  /**
   * @param loops the event loops that serve the connections
   * @param security the security configuration of inter-broker connections
   * @param self the hello that this broker sends until {@link #setHello} is called
   */
  public PeerLinks(
      List<SocketLoop> loops,
      Clock clock,
      NetSettings settings,
      MemoryBudgets memory,
      BrokerSecurity security,
      PeerHello self,
      PeerEvents events) {
    this.loops = List.copyOf(loops);
    this.sockets = loops.getFirst();
    this.clock = clock;
    this.events = events;
    this.self = self;
    this.inboundConnections =
        new InboundConnections(settings, memory, clock, security, new Streams());
  }

  public InboundConnections inbound() {
    return inboundConnections;
  }

  private PeerHello currentHello() {
    return self.at(clock.wallMs());
  }

  /** Sets the hello that this broker sends on subsequent connections. */
  public void setHello(PeerHello as) {
    self = as;
  }

  /**
   * Connects to the peer at {@code address} and reconnects whenever the connection breaks. Does
   * nothing if it has already been called for this address.
   */
  public void dial(Endpoint address) {
    sockets
        .loop()
        .run(() -> {
          if (!closed && !address.equals(self.endpoint())) {
            links.computeIfAbsent(address, this::newLink).dial();
          }
        });
  }

  private PeerLink newLink(Endpoint address) {
    var queuedBytes = new AtomicLong();
    return new PeerLink(
        address, sockets, inboundConnections, queuedBytes, new ControlLink(queuedBytes));
  }

  /** Closes and reopens the outgoing connections, so that both sides exchange hellos again. */
  public void repeatHandshake() {
    sockets
        .loop()
        .run(() ->
            List.copyOf(openLinks.values())
                .forEach(open -> open.control().close("reconnecting to repeat the handshake")));
  }

  /** Exchanges hellos with the peer at {@code address}, even if a connection to it is open. */
  public void repeatHandshake(Endpoint address) {
    sockets
        .loop()
        .run(() ->
            Optional.ofNullable(links.get(address))
                .ifPresent(link -> link.close("reconnecting to repeat the handshake")));
    dial(address);
  }

  @Override
  public long waitingBytes(NodeId peer) {
    Open open = openLinks.get(peer);
    return open == null ? 0 : open.controlBytes().get() + open.replication().queuedBytes();
  }

  /** Closes the outgoing connections permanently. */
  public void close() {
    sockets
        .loop()
        .run(() -> {
          closed = true;
          links.values().forEach(PeerLink::retire);
        });
  }

  @Override
  public void send(NodeId to, List<PeerMessage> messages) {
    Open open = openLinks.get(to);
    if (open != null) {
      sendFrames(open.control(), messages);
    }
  }

  @Override
  public void sendToReplicas(int loop, NodeId to, List<PeerMessage> messages) {
    Open open = openLinks.get(to);
    if (open != null) {
      sendFrames(open.replication().use(loop).orElse(open.control()), messages);
    }
  }

  /** Sends the messages in one frame, or in several if it would be too large. */
  private static void sendFrames(PeerLink link, List<PeerMessage> messages) {
    List<ByteBuffer> body = PeerCodec.encode(messages);
    long bytes = 0;
    for (ByteBuffer part : body) {
      bytes += part.remaining();
    }
    if (bytes > FRAME_BYTES && messages.size() > 1) {
      sendFrames(link, messages.subList(0, messages.size() / 2));
      sendFrames(link, messages.subList(messages.size() / 2, messages.size()));
    } else if (bytes > 0) {
      var frame = new ArrayList<ByteBuffer>(body.size() + 1);
      frame.add(ByteBuffer.allocate(4).putInt(0, Math.toIntExact(bytes)));
      frame.addAll(body);
      link.offer(frame, bytes + 4);
    }
  }

  /** Handles the connections that peers have opened. */
  private final class Streams implements InboundConnections.PeerStreams {
    @Override
    public PeerHello.Response onHello(PeerHello hello, Connection connection) {
      if (hello.forReplication()) {
        return incoming.isConnected(hello)
            ? new PeerHello.Response.Welcome(currentHello())
            : new PeerHello.Response.Rejection(NO_CONTROL_CONNECTION, currentHello());
      }
      if (hello.process().equals(self.process())) {
        return new PeerHello.Response.Rejection(
            "a broker cannot connect to itself", currentHello());
      }
      Optional<String> rejection =
          ClusterMembershipCheck.rejection(self, hello)
              .or(() -> findNodeIdConflict(hello))
              .or(() -> events.rejection(hello));
      if (rejection.isPresent()) {
        log.warn(
            "rejecting broker {} at {}: {}",
            hello.node().value(),
            hello.endpoint(),
            rejection.get());
        return new PeerHello.Response.Rejection(rejection.get(), currentHello());
      }
      incoming.welcomed(hello, connection);
      events.onPeerHello(hello);
      if (hello.cluster().isPresent()) {
        // The local metadata may not contain this address: either this broker is joining through
        // another member, or the peer restarted at a new address, which appears in the metadata
        // only after it votes.
        dial(hello.endpoint());
      }
      return new PeerHello.Response.Welcome(currentHello().missing(events.missingProcess(hello)));
    }

    @Override
    public PeerHello.Response.Rejection onOtherVersion(short version) {
      return new PeerHello.Response.Rejection(
          PeerHello.versionMismatchMessage(version), currentHello());
    }

    @Override
    public void onJoin(String token, String host, Consumer<JoinRequest.Response> done) {
      events.join(token, host, done);
    }

    /**
     * Returns the reason a broker may not use its node ID, if another connected process at a
     * different address is using it. The same address indicates that the broker has restarted.
     */
    private Optional<String> findNodeIdConflict(PeerHello hello) {
      return incoming
          .owner(hello.node())
          .filter(owner ->
              !owner.process().equals(hello.process())
                  && !owner.endpoint().equals(hello.endpoint()))
          .flatMap(owner -> ClusterMembershipCheck.rejection(owner, hello));
    }

    @Override
    public boolean onFrame(PeerHello peer, Connection connection, ByteBuffer frame) {
      NodeId from = peer.node();
      if (peer.forReplication() && !incoming.isConnected(peer)) {
        connection.close(NO_CONTROL_CONNECTION); // another process may have taken over the node ID
        return true;
      }
      incoming.onMessage(from, connection);
      List<PeerMessage> messages;
      try {
        messages = PeerCodec.decode(frame);
      } catch (MalformedData e) {
        log.error("broker {} sent a malformed frame", from.value(), e);
        return false;
      }
      for (PeerMessage message : messages) {
        events.message(from, message);
      }
      return true;
    }

    @Override
    public void onClosed(NodeId from, Connection connection) {
      incoming.closed(from, connection);
    }
  }

  /** Handles a control connection that this broker opens. Called on the first event loop. */
  private final class ControlLink implements PeerLink.Owner {
    private final AtomicLong queuedBytes;

    ControlLink(AtomicLong queuedBytes) {
      this.queuedBytes = queuedBytes;
    }

    @Override
    public PeerHello self() {
      return currentHello();
    }

    @Override
    public boolean welcomed(PeerLink link, PeerHello peer) {
      events.accepted(link.address());
      var replication =
          new ReplicationLinks(
              loops,
              inboundConnections,
              link.address(),
              peer,
              this::self,
              () -> events.connected(peer.node()));
      if (openLinks.putIfAbsent(peer.node(), new Open(link, queuedBytes, replication)) != null) {
        return false;
      }
      log.info("connected to broker {} at {}", peer.node().value(), link.address());
      events.onPeerHello(peer);
      peer.missing().ifPresent(events::onMissingProcess);
      events.connected(peer.node());
      return true;
    }

    @Override
    public void closed(PeerLink link, Optional<NodeId> peer, String reason) {
      if (peer.isEmpty()) {
        log.debug("cannot connect to {}: {}", link.address(), reason);
        return;
      }
      log.info("disconnected from broker {} at {}: {}", peer.get().value(), link.address(), reason);
      Objects.requireNonNull(openLinks.remove(peer.get())).replication().close();
    }

    @Override
    public void onPeerExited(NodeId peer) {
      log.info("broker {} has stopped", peer.value());
      events.onPeerExited(peer);
    }

    @Override
    public void onQueueDrained(NodeId peer) {
      events.connected(peer);
    }

    @Override
    public void onHelloRejected(String reason) {
      events.onHelloRejected(reason);
    }

    @Override
    public void onAuthenticationFailed(Endpoint address, String reason) {
      events.onAuthenticationFailed(address, reason);
    }

    @Override
    public void onClosedImmediately(Endpoint address) {
      events.onClosedImmediately(address);
    }
  }
}

package io.dure.net.peer;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.codec.MalformedData;
import io.dure.link.ControlLinks;
import io.dure.memory.MemoryBudgets;
import io.dure.model.LinkFailure;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The connections between this broker and its peers. A broker sends only on connections that it has
 * opened: one of the {@link ControlConnections} to each peer, and the {@link ReplicationLinks} that
 * last as long as that connection. Thread-safe.
 */
public final class PeerLinks implements Outbox {
  private static final Logger log = LoggerFactory.getLogger(PeerLinks.class);

  /** Messages sent together share a frame up to this size. */
  private static final int FRAME_BYTES = 4 << 20;

  private static final String NO_CONTROL_CONNECTION = "the broker has no control connection";

  private final List<SocketLoop> loops;
  private final SocketLoop sockets;
  private final Clock clock;
  private final PeerEvents events;
  private final InboundConnections inboundConnections;
  private final IncomingStreams incoming = new IncomingStreams();
  private final LinkMonitor monitor;
  private final ControlConnections outgoing;
  private volatile PeerHello self;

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
    this.monitor = new LinkMonitor(clock, incoming);
    this.outgoing =
        new ControlConnections(loops, inboundConnections, this::currentHello, events, monitor);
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

  /** See {@link ControlLinks#addConfigured}. */
  public void dial(Endpoint address) {
    sockets.loop().run(() -> outgoing.links().addConfigured(address));
  }

  /** See {@link ControlLinks#addStored}. */
  public void dialStored(List<Endpoint> addresses) {
    sockets.loop().run(() -> outgoing.links().addStored(addresses));
  }

  /** See {@link ControlLinks#onMembers}. */
  public void onMembers(Map<NodeId, Endpoint> members, boolean isCurrent) {
    sockets.loop().run(() -> outgoing.links().onMembers(members, isCurrent));
  }

  /** Closes and reopens the outgoing connections, so that both sides exchange hellos again. */
  public void repeatHandshake() {
    sockets.loop().run(outgoing::reopenAll);
  }

  /** Exchanges hellos with a peer that has connected, even if a connection to it is open. */
  public void repeatHandshake(NodeId peer) {
    sockets
        .loop()
        .run(() -> {
          outgoing.reopen(peer);
          connectBack(peer);
        });
  }

  /** Connects to the process that has a control connection to this broker, if there is one. */
  private void connectBack(NodeId peer) {
    incoming
        .process(peer)
        .ifPresent(hello -> outgoing.links().onIncoming(ControlConnections.processOf(hello)));
  }

  /** Returns the state of the link to a peer, as of about a second ago. */
  public LinkState state(NodeId peer) {
    return monitor.states().getOrDefault(peer, LinkState.UNCONNECTED);
  }

  /** Returns the broken directions of the links to running peers. */
  public List<LinkFailure> failures() {
    int own = self.node().value();
    var failures = new ArrayList<LinkFailure>();
    monitor
        .states()
        .forEach((peer, state) -> {
          state
              .outgoing()
              .brokenMs()
              .ifPresent(ms -> failures.add(new LinkFailure(own, peer.value(), ms)));
          state
              .incoming()
              .brokenMs()
              .ifPresent(ms -> failures.add(new LinkFailure(peer.value(), own, ms)));
        });
    return failures;
  }

  /** Returns the number of open connections that were closed because they were dead. */
  public long timeouts() {
    return monitor.timeouts();
  }

  @Override
  public boolean isConnected(NodeId peer) {
    return outgoing.find(peer).isPresent();
  }

  @Override
  public long waitingBytes(NodeId peer) {
    return outgoing.find(peer).map(ControlConnections.Open::waitingBytes).orElse(0L);
  }

  /** Closes the outgoing connections permanently. */
  public void close() {
    sockets.loop().run(outgoing::close);
  }

  @Override
  public void send(NodeId to, List<PeerMessage> messages) {
    outgoing.find(to).ifPresent(open -> sendFrames(open.control(), messages));
  }

  @Override
  public void sendToReplicas(int loop, NodeId to, List<PeerMessage> messages) {
    outgoing
        .find(to)
        .ifPresent(
            open -> sendFrames(open.replication().use(loop).orElse(open.control()), messages));
  }

  /** Sends the messages in one frame, or in several if it would be too large. */
  private static void sendFrames(PeerConnection link, List<PeerMessage> messages) {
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
        return new PeerHello.Response.Rejection(PeerHello.OWN_ADDRESS, currentHello());
      }
      Optional<String> rejection = admit(hello, connection);
      if (rejection.isPresent()) {
        // A joining broker tries the next ID, and reports the reason if that does not help.
        log.atLevel(hello.isIdClaim() ? Level.DEBUG : Level.WARN)
            .log(
                "rejecting broker {} at {}: {}",
                hello.node().value(),
                hello.endpoint(),
                rejection.get());
        events.onIncomingRejected(hello);
        return new PeerHello.Response.Rejection(rejection.get(), currentHello());
      }
      events.onPeerHello(hello);
      if (hello.cluster().isPresent()) {
        // The local metadata may not contain this address: either this broker is joining through
        // another member, or the peer restarted at a new address, which appears in the metadata
        // only after it votes.
        sockets.loop().run(() -> connectBack(hello.node()));
      }
      return new PeerHello.Response.Welcome(currentHello().missing(events.missingProcess(hello)));
    }

    /** With equal numbers of loops, the loops with the same index own the same partitions. */
    @Override
    public Optional<SocketLoop> loopFor(PeerHello hello) {
      return hello
          .loop()
          .filter(_ -> hello.forReplication())
          .map(index -> loops.get(Math.floorMod(index, loops.size())));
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
     * Records the connection, or returns the reason for its rejection. The lock is needed because
     * hellos with the same node ID can arrive on different event loops.
     */
    private synchronized Optional<String> admit(PeerHello hello, Connection connection) {
      Optional<String> rejection =
          ClusterMembershipCheck.rejection(self, hello)
              .or(() -> findNodeIdConflict(hello))
              .or(() -> events.rejection(hello));
      if (rejection.isEmpty()) {
        incoming.welcomed(hello, connection);
      }
      return rejection;
    }

    /**
     * Returns the reason a broker may not use its node ID, if another connected process has it. A
     * restarted broker replaces a process that is silent or has the same address. A claim replaces
     * none, because other claims are silent and may all have the wildcard address.
     */
    private Optional<String> findNodeIdConflict(PeerHello hello) {
      Optional<PeerHello> holder =
          hello.isIdClaim()
              ? incoming.process(hello.node())
              : incoming.owner(hello.node()).filter(it -> !it.endpoint().equals(hello.endpoint()));
      return holder
          .filter(it -> !it.process().equals(hello.process()))
          .flatMap(it -> ClusterMembershipCheck.rejection(it, hello));
    }

    @Override
    public boolean onFrame(PeerHello peer, Connection connection, ByteBuffer frame) {
      NodeId from = peer.node();
      if (peer.forReplication() && !incoming.isConnected(peer)) {
        connection.close(NO_CONTROL_CONNECTION); // another process may have taken over the node ID
        return true;
      }
      if (!peer.forReplication()) {
        incoming.onFrame(from, connection);
      }
      List<PeerMessage> messages;
      try {
        messages = PeerCodec.decode(frame);
      } catch (MalformedData e) {
        log.error("broker {} sent a malformed frame", from.value(), e);
        return false;
      }
      events.messages(from, messages);
      return true;
    }

    @Override
    public void onClosed(NodeId from, Connection connection) {
      if (incoming.closed(from, connection)) {
        sockets
            .loop()
            .execute(() -> {
              if (incoming.process(from).isEmpty()) {
                outgoing.links().onIncomingClosed(from);
              }
            });
      }
    }
  }
}

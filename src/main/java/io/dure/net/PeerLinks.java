package io.dure.net;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.peer.MalformedFrame;
import io.dure.runtime.peer.Outbox;
import io.dure.runtime.peer.PeerCodec;
import io.dure.runtime.peer.PeerDialect;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections between this broker and its peers. Each broker connects to every other one and
 * sends its messages on its own connection, so there is one for each direction. Safe for all
 * threads; outgoing connections are confined to the first event loop.
 */
public final class PeerLinks implements Outbox {
  private static final Logger log = LoggerFactory.getLogger(PeerLinks.class);

  /** Messages sent together share a frame up to this size. */
  private static final int FRAME_BYTES = 4 << 20;

  private final SocketLoop sockets;
  private final Clock clock;
  private final PeerEvents events;
  private final InboundConnections inboundConnections;
  private volatile PeerHello self;
  private final Map<NodeId, PeerLink> openLinks = new ConcurrentHashMap<>();

  // Confined to the first event loop.
  private final Map<Endpoint, PeerLink> links = new HashMap<>();
  private boolean closed;

  private final IncomingStreams incoming = new IncomingStreams();

  /**
   * @param loops the event loops that serve the connections
   * @param security of the connections between brokers
   * @param self the hello that this broker sends, until {@link #introduce}
   */
  public PeerLinks(
      List<SocketLoop> loops,
      Clock clock,
      NetSettings settings,
      MemoryAccounts memory,
      BrokerSecurity security,
      PeerHello self,
      PeerEvents events) {
    this.sockets = loops.getFirst();
    this.clock = clock;
    this.events = events;
    this.self = self;
    this.inboundConnections =
        new InboundConnections(settings, memory, clock, security, new Streams());
  }

  InboundConnections inbound() {
    return inboundConnections;
  }

  private PeerHello introduction() {
    return self.at(clock.wallMs());
  }

  /** Sets the hello that this broker sends from now on. */
  public void introduce(PeerHello as) {
    self = as;
  }

  /**
   * Connects to the peer at {@code address}, and connects again whenever that connection breaks.
   * Does nothing if this was asked before.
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
    return new PeerLink(address, sockets, inboundConnections, new Links());
  }

  /** Closes and reopens the outgoing connections, so that both sides exchange hellos again. */
  public void greetAnew() {
    sockets
        .loop()
        .run(() -> List.copyOf(openLinks.values()).forEach(link -> link.close("greeting anew")));
  }

  /** Exchanges hellos with the peer at {@code address}, even if a connection to it is open. */
  public void greetAnew(Endpoint address) {
    sockets
        .loop()
        .run(() ->
            Optional.ofNullable(links.get(address)).ifPresent(link -> link.close("greeting anew")));
    dial(address);
  }

  @Override
  public long waitingBytes(NodeId peer) {
    PeerLink link = openLinks.get(peer);
    return link == null ? 0 : link.queuedBytes();
  }

  /** Closes the outgoing connections for good. */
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
    PeerLink link = openLinks.get(to);
    if (link == null) {
      return;
    }
    int from = 0;
    while (from < messages.size()) {
      int end = from + 1;
      long bytes = PeerCodec.sizeBytes(messages.get(from));
      while (end < messages.size()
          && bytes + PeerCodec.sizeBytes(messages.get(end)) <= FRAME_BYTES) {
        bytes += PeerCodec.sizeBytes(messages.get(end));
        end++;
      }
      sendFrame(link, messages.subList(from, end));
      from = end;
    }
  }

  private static void sendFrame(PeerLink link, List<PeerMessage> messages) {
    PeerDialect dialect = link.dialect();
    List<ByteBuffer> body = PeerCodec.encode(dialect.translate(messages));
    int bytes = 0;
    for (ByteBuffer part : body) {
      bytes += part.remaining();
    }
    var frame = new ArrayList<ByteBuffer>(body.size() + 1);
    frame.add(ByteBuffer.allocate(4).putInt(0, bytes));
    frame.addAll(body);
    link.offer(frame, bytes + 4L, dialect);
  }

  /** Handles the connections that peers have opened. */
  private final class Streams implements InboundConnections.PeerStreams {
    @Override
    public PeerHello.Answer onHello(PeerHello hello, Connection connection) {
      if (hello.process().equals(self.process())) {
        return new PeerHello.Answer.Refusal("a node does not talk to itself", introduction());
      }
      Optional<String> objection =
          ClusterMembershipCheck.objection(self, hello)
              .or(() -> findNodeIdConflict(hello))
              .or(() -> events.objection(hello));
      if (objection.isPresent()) {
        log.warn(
            "refusing node {} at {}: {}", hello.node().value(), hello.endpoint(), objection.get());
        return new PeerHello.Answer.Refusal(objection.get(), introduction());
      }
      incoming.welcomed(hello, connection);
      events.met(hello);
      if (hello.cluster().isPresent()) {
        // The metadata known here may lack this address: this broker joins through another member,
        // or that one was restarted at a new address and the metadata name it only once it votes.
        dial(hello.endpoint());
      }
      return new PeerHello.Answer.Welcome(introduction().missing(events.missingProcess(hello)));
    }

    @Override
    public PeerHello.Answer.Refusal onOtherVersion(short version) {
      return new PeerHello.Answer.Refusal(PeerHello.otherVersion(version), introduction());
    }

    @Override
    public void onJoin(String token, String host, Consumer<JoinRequest.Answer> done) {
      events.join(token, host, done);
    }

    /**
     * Returns why a broker may not use its node id: another process has it, at another address, and
     * is connected. At the same address the broker was restarted.
     */
    private Optional<String> findNodeIdConflict(PeerHello hello) {
      return incoming
          .owner(hello.node())
          .filter(owner ->
              !owner.process().equals(hello.process())
                  && !owner.endpoint().equals(hello.endpoint()))
          .flatMap(owner -> ClusterMembershipCheck.objection(owner, hello));
    }

    @Override
    public boolean onFrame(NodeId from, Connection connection, ByteBuffer frame) {
      incoming.onMessage(from, connection);
      List<PeerMessage> messages;
      try {
        messages = PeerCodec.decode(frame);
      } catch (MalformedFrame e) {
        log.error("node {} sent a malformed frame", from.value(), e);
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

  /** Handles the connections that this broker has opened. Called on the first event loop. */
  private final class Links implements PeerLink.Owner {
    @Override
    public PeerHello self() {
      return introduction();
    }

    @Override
    public boolean welcomed(PeerLink link, PeerHello peer) {
      events.accepted(link.address());
      PeerLink other = openLinks.putIfAbsent(peer.node(), link);
      if (other != null && other != link) {
        return false;
      }
      events.met(peer);
      peer.missing().ifPresent(events::onMissingProcess);
      events.connected(peer.node());
      return true;
    }

    @Override
    public void lost(PeerLink link, NodeId peer) {
      openLinks.remove(peer, link);
    }

    @Override
    public void gone(NodeId peer) {
      log.info("node {} is gone", peer.value());
      events.gone(peer);
    }

    @Override
    public void acceptsAgain(NodeId peer) {
      events.connected(peer);
    }

    @Override
    public void refused(String reason) {
      events.refused(reason);
    }

    @Override
    public void rejected(Endpoint address, String reason) {
      events.rejected(address, reason);
    }

    @Override
    public void hungUp(Endpoint address) {
      events.hungUp(address);
    }
  }
}

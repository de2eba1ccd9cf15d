package io.dure.net;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.net.login.OutgoingLogin;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsTransport;
import io.dure.net.tls.TrustWatch;
import io.dure.runtime.peer.PeerCodec;
import io.dure.runtime.peer.PeerProtocol;
import io.dure.wire.PeerHello;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.apache.kafka.common.network.TransportLayer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outgoing connection to one address where a peer listens: connects, says hello, sends frames,
 * and connects again whenever the connection breaks. Confined to an event loop, except for {@link
 * #offer}.
 *
 * <pre>
 *   Waiting ── delay over ─▶ Connecting ── connected ─▶ Greeting ── welcome ─▶ Streaming
 *      ▲──────────────── refused, broken, or no progress for too long ◀──────────┘
 * </pre>
 *
 * With TLS, a handshake comes between Connecting and Greeting, and then a login if the brokers have
 * an account for that.
 */
final class PeerLink implements SocketLoop.Channel {
  private static final Logger log = LoggerFactory.getLogger(PeerLink.class);
  private static final long FIRST_DELAY_MS = 5;
  private static final long MAX_DELAY_MS = 100;
  private static final long REFUSED_DELAY_MS = 1_000;
  private static final long PEER_TIMEOUT_MS = 2_000;
  private static final long HANDSHAKE_TIMEOUT_MS = 5_000;
  private static final int ANSWER_BYTES = 1 << 20;

  /** Owner of all links: decides which of several links to one peer stays, and passes events on. */
  interface Owner {
    PeerHello self();

    /** The protocol for a peer; empty if there is no common version. */
    Optional<PeerProtocol> negotiate(PeerHello peer);

    /**
     * Called when a peer has accepted the connection. Returns false if another link to it is open.
     */
    boolean welcomed(PeerLink link, PeerHello peer);

    void lost(PeerLink link, NodeId peer);

    /** Messages to the peer were dropped because its queue was full; now there is room again. */
    void acceptsAgain(NodeId peer);

    void gone(NodeId peer);

    void refused(String reason);

    /** See {@link PeerEvents#rejected}. */
    void rejected(Endpoint address, String reason);

    /** See {@link PeerEvents#hungUp}. */
    void hungUp(Endpoint address);
  }

  private enum State {
    WAITING,
    CONNECTING,
    SHAKING_HANDS,
    LOGGING_IN,
    GREETING,
    STREAMING,
    RETIRED
  }

  private final Endpoint address;
  private final SocketLoop sockets;
  private final InboundConnections inboundConnections;
  private final Owner owner;
  private final PeerSendQueue unsent;

  private volatile PeerProtocol protocol = PeerCodec.INSTANCE;
  private State state = State.WAITING;
  private Optional<TransportLayer> transport = Optional.empty();
  private Optional<SocketChannel> socket = Optional.empty();
  private Optional<PeerLogin> login = Optional.empty();
  private Optional<TrustWatch> trust = Optional.empty();
  private FrameReader reader;
  private Optional<PeerHello> lastPeer = Optional.empty();

  /** True from the time the last known process was connected until its end has been reported. */
  private boolean goneIsUnreported;

  private long delayMs = FIRST_DELAY_MS;

  /** Number of connection attempts. A timer that was set during an earlier attempt does nothing. */
  private int attempts;

  private long dialledMs;
  private boolean reportedOtherVersion;

  /**
   * The next attempt is made without TLS: the peer closed the connection at the first byte of it.
   */
  private boolean nextInPlaintext;

  PeerLink(
      Endpoint address, SocketLoop sockets, InboundConnections inboundConnections, Owner owner) {
    this.address = address;
    this.sockets = sockets;
    this.inboundConnections = inboundConnections;
    this.owner = owner;
    this.unsent = new PeerSendQueue(sockets, this, inboundConnections);
    this.reader = newAnswerReader();
  }

  private static FrameReader newAnswerReader() {
    return new FrameReader(new FrameLimits(ANSWER_BYTES, new RequestMemory(ANSWER_BYTES)));
  }

  Endpoint address() {
    return address;
  }

  long queuedBytes() {
    return unsent.queuedBytes();
  }

  // ---- dialling

  void dial() {
    if (state != State.WAITING) {
      return;
    }
    state = State.CONNECTING;
    attempts++;
    dialledMs = inboundConnections.nowMs();
    try {
      connect(InetAddress.ofLiteral(address.host()));
    } catch (IllegalArgumentException e) {
      Thread.ofVirtual().name("resolve " + address).start(this::resolve);
    }
  }

  /** Looks up the host name, on a virtual thread because that may block. */
  private void resolve() {
    try {
      InetAddress found = InetAddress.getByName(address.host());
      sockets.loop().execute(() -> connect(found));
    } catch (IOException e) {
      sockets.loop().execute(() -> close("no address known for " + address.host()));
    }
  }

  private void connect(InetAddress to) {
    if (state != State.CONNECTING || socket.isPresent()) {
      return;
    }
    try {
      SocketChannel channel = SocketChannel.open();
      socket = Optional.of(channel);
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      SelectionKey key = sockets.register(channel, SelectionKey.OP_CONNECT, this);
      transport = Optional.of(new PlaintextTransportLayer(key));
      if (channel.connect(new InetSocketAddress(to, address.port()))) {
        onConnected();
      }
    } catch (ConnectException e) {
      refusedByPort();
    } catch (IOException e) {
      close(e.toString());
    }
  }

  @Override
  public void onReady(SelectionKey key) throws IOException {
    if (key.isConnectable()) {
      try {
        if (socket.isPresent() && socket.get().finishConnect()) {
          onConnected();
        }
      } catch (ConnectException e) {
        refusedByPort();
      }
      return;
    }
    if (state == State.SHAKING_HANDS) {
      shakeHands();
      return;
    }
    if (key.isWritable()) {
      flush();
    }
    if (key.isValid() && key.isReadable()) {
      read();
    }
  }

  private void refusedByPort() {
    if (goneIsUnreported && lastPeer.isPresent()) {
      goneIsUnreported = false;
      owner.gone(lastPeer.get().node());
    }
    close("refused");
  }

  // ---- handshake

  private void onConnected() throws IOException {
    boolean inPlaintext = nextInPlaintext;
    nextInPlaintext = false;
    if (inPlaintext) {
      listen();
      greet();
      return;
    }
    Optional<Tls> tls = inboundConnections.brokers().tls();
    if (tls.isEmpty()) {
      logIn();
      return;
    }
    state = State.SHAKING_HANDS;
    SelectionKey key = transport.orElseThrow().selectionKey();
    transport =
        Optional.of(
            tls.get()
                .connect(
                    key,
                    address,
                    sockets.tlsBuffers(),
                    sockets.loop(),
                    () -> sockets.call(this, this::shakeHands)));
    shakeHands();
  }

  private void shakeHands() throws IOException {
    if (!(transport.orElseThrow() instanceof TlsTransport secure)) {
      return;
    }
    try {
      secure.handshake();
      if (secure.ready()) {
        Tls tls = inboundConnections.brokers().tls().orElseThrow();
        tls.onConnectedToBroker(secure);
        trust = Optional.of(new TrustWatch(tls, secure));
        logIn();
      }
    } catch (SSLException e) {
      onRejected(PeerRejections.ofHandshake(e));
    } catch (IOException e) {
      nextInPlaintext =
          !secure.hasHeard()
              && inboundConnections.brokers().tls().filter(Tls::allowsPlaintext).isPresent();
      if (!secure.hasHeard() && !nextInPlaintext) {
        reportHangUp();
      }
      close(e.toString());
    }
  }

  private void listen() {
    TransportLayer wire = transport.orElseThrow();
    wire.removeInterestOps(SelectionKey.OP_CONNECT);
    wire.addInterestOps(SelectionKey.OP_READ);
  }

  // ---- login

  private void logIn() {
    listen();
    login =
        inboundConnections
            .brokers()
            .account()
            .map(account -> new PeerLogin(account, sockets, this::onLoginStep));
    if (login.isEmpty()) {
      greet();
      return;
    }
    state = State.LOGGING_IN;
    login.get().begin();
  }

  private void onLoginStep(OutgoingLogin.Step next) {
    transport.orElseThrow().addInterestOps(SelectionKey.OP_READ);
    switch (next) {
      case OutgoingLogin.Step.Send(ByteBuffer frame) -> unsent.addHello(frame);
      case OutgoingLogin.Step.Complete _ -> greet();
      case OutgoingLogin.Step.Refused(String reason) -> {
        delayMs = REFUSED_DELAY_MS;
        onRejected(reason);
      }
    }
  }

  private void onRejected(String reason) {
    inboundConnections.refusals().noStream(address, reason);
    close(reason);
    owner.rejected(address, reason);
  }

  // ---- greeting

  private void greet() {
    state = State.GREETING;
    unsent.addHello(owner.self().requestFrame());
  }

  private void read() throws IOException {
    ByteBuffer in = sockets.readBuffer();
    int n;
    try {
      n = transport.orElseThrow().read(in);
    } catch (SSLException e) {
      if (state == State.STREAMING) {
        throw e;
      }
      // With TLS 1.3 the peer checks this broker's certificate after the handshake has ended here.
      onRejected(PeerRejections.ofHandshake(e));
      return;
    }
    if (n < 0) {
      onClosedByPeer();
      return;
    }
    in.flip();
    if (in.hasRemaining() && state != State.GREETING && state != State.LOGGING_IN) {
      close("the other side talks on a stream that is ours");
      return;
    }
    switch (reader.next(in)) {
      case NEED_MORE -> {}
      case NO_ROOM, BAD_LENGTH -> close("no peer listens there");
      case FRAME -> {
        if (state == State.LOGGING_IN) {
          // Nothing is read meanwhile: a peer that refuses the login closes the connection at once.
          transport.orElseThrow().removeInterestOps(SelectionKey.OP_READ);
          login.orElseThrow().onAnswer(reader.takeFrame());
        } else {
          onAnswer(reader.takeFrame());
        }
      }
    }
  }

  /** Until the peer has sent something, a proxy in front of a stopped peer may be what closes. */
  private void onClosedByPeer() {
    boolean heard =
        transport.orElseThrow() instanceof TlsTransport
            || login.filter(PeerLogin::isAnswered).isPresent();
    if (heard && state == State.LOGGING_IN) {
      delayMs = REFUSED_DELAY_MS;
      onRejected(PeerRejections.LOGIN_CLOSED);
    } else if (heard && state == State.GREETING) {
      onRejected(PeerRejections.NOT_A_BROKER);
    } else {
      if (state != State.STREAMING) {
        reportHangUp();
      }
      close("closed by the other side");
    }
  }

  private void reportHangUp() {
    if (inboundConnections.nowMs() - dialledMs < PeerRejections.AT_ONCE_MS) {
      owner.hungUp(address);
    }
  }

  private void onAnswer(ByteBuffer frame) {
    PeerHello.Answer answer;
    try {
      answer = PeerHello.readAnswer(frame);
    } catch (PeerHello.OtherVersion e) {
      if (!reportedOtherVersion) {
        reportedOtherVersion = true;
        owner.refused("the node at %s: %s".formatted(address, e.getMessage()));
      }
      delayMs = REFUSED_DELAY_MS;
      close(String.valueOf(e.getMessage()));
      return;
    } catch (RuntimeException e) {
      close("no peer listens there: " + e);
      return;
    }
    switch (answer) {
      case PeerHello.Answer.Welcome(PeerHello peer) -> onWelcome(peer);
      case PeerHello.Answer.Refusal(String reason, PeerHello peer) -> onRefusal(peer, reason);
    }
  }

  private void onWelcome(PeerHello peer) {
    Optional<String> objection = ClusterMembershipCheck.objection(owner.self(), peer);
    if (objection.isPresent()) {
      onRefusal(peer, objection.get());
      return;
    }
    Optional<PeerProtocol> negotiated = owner.negotiate(peer);
    if (negotiated.isEmpty()) {
      onRefusal(peer, owner.self().versions().mismatch(peer.versions()));
      return;
    }
    boolean otherProcess = lastPeer.isPresent() && !lastPeer.get().process().equals(peer.process());
    if (otherProcess && goneIsUnreported) {
      owner.gone(lastPeer.get().node());
    }
    lastPeer = Optional.of(peer);
    protocol = negotiated.get();
    state = State.STREAMING;
    if (!owner.welcomed(this, peer)) {
      goneIsUnreported = false;
      state = State.GREETING; // no connection to report as lost
      delayMs = REFUSED_DELAY_MS;
      close("there is another stream to node " + peer.node().value());
      return;
    }
    goneIsUnreported = true;
    delayMs = FIRST_DELAY_MS;
    reportedOtherVersion = false;
    log.info("stream to node {} at {} stands", peer.node().value(), address);
  }

  private void onRefusal(PeerHello peer, String reason) {
    if (peer.process().equals(owner.self().process())) {
      close("that is this node itself");
      state = State.RETIRED;
      return;
    }
    delayMs = REFUSED_DELAY_MS;
    close(reason);
    owner.refused(reason);
  }

  // ---- streaming

  /** The protocol of the process that was connected last. Callable from any thread. */
  PeerProtocol protocol() {
    return protocol;
  }

  /**
   * Queues a frame, on any thread; drops it if the queue is full, if no stream is open, or if the
   * peer has meanwhile been replaced by a process of another protocol.
   */
  void offer(List<ByteBuffer> parts, long bytes, PeerProtocol encodedFor) {
    if (unsent.reserve(bytes)) {
      sockets.loop().run(() -> enqueue(parts, bytes, encodedFor));
    } else {
      sockets.loop().run(unsent::onDropped);
    }
  }

  private void enqueue(List<ByteBuffer> parts, long bytes, PeerProtocol encodedFor) {
    if (state == State.STREAMING && encodedFor.version() == protocol.version()) {
      unsent.add(parts);
    } else {
      unsent.giveBack(bytes);
    }
  }

  @Override
  public void flush() throws IOException {
    if (state != State.STREAMING && state != State.GREETING && state != State.LOGGING_IN) {
      return;
    }
    if (trust.isPresent() && !trust.get().verify()) {
      close(TrustWatch.WITHDRAWN);
      return;
    }
    unsent.flush(transport.orElseThrow());
    if (unsent.isEmpty() && state == State.STREAMING && lastPeer.isPresent()) {
      long dropped = unsent.takeDropped();
      if (dropped > 0) {
        log.warn("{} frames to {} were dropped: too much waited to be sent", dropped, address);
        owner.acceptsAgain(lastPeer.get().node());
      }
    }
  }

  @Override
  public void check() {
    boolean waitsForPeer =
        switch (state) {
          case CONNECTING, SHAKING_HANDS, LOGGING_IN, GREETING -> true;
          case STREAMING -> !unsent.isEmpty();
          case WAITING, RETIRED -> false;
        };
    boolean dialling = state == State.CONNECTING || state == State.SHAKING_HANDS;
    long sinceMs = dialling ? dialledMs : unsent.progressMs();
    boolean computing = state == State.SHAKING_HANDS || state == State.LOGGING_IN;
    long limitMs = computing ? HANDSHAKE_TIMEOUT_MS : PEER_TIMEOUT_MS;
    if (waitsForPeer && inboundConnections.nowMs() - sinceMs > limitMs) {
      close("silent");
    }
  }

  // ---- ends

  /** Ends this connection attempt and schedules the next one. */
  @Override
  public void close(String reason) {
    if (state == State.WAITING || state == State.RETIRED) {
      return;
    }
    boolean wasStreaming = state == State.STREAMING;
    state = State.WAITING;
    release();
    if (wasStreaming && lastPeer.isPresent()) {
      log.info("stream to node {} at {} ends: {}", lastPeer.get().node().value(), address, reason);
      owner.lost(this, lastPeer.get().node());
    } else {
      log.debug("no stream to {}: {}", address, reason);
    }
    if (wasStreaming && delayMs == FIRST_DELAY_MS) {
      sockets.loop().execute(this::dial);
    } else {
      int last = attempts;
      sockets
          .loop()
          .schedule(
              delayMs,
              () -> {
                if (attempts == last) {
                  dial();
                }
              });
      delayMs = Math.min(MAX_DELAY_MS, delayMs * 2);
    }
  }

  /** Closes the link for good. */
  void retire() {
    close("not needed any more");
    state = State.RETIRED;
  }

  private void release() {
    sockets.forget(this);
    try {
      if (transport.isPresent()) {
        transport.get().close();
      }
      if (socket.isPresent()) {
        socket.get().close();
      }
    } catch (IOException e) {
      log.debug("closing the socket to {}", address, e);
    }
    socket = Optional.empty();
    transport = Optional.empty();
    trust = Optional.empty();
    login.ifPresent(PeerLogin::cancel);
    login = Optional.empty();
    reader = newAnswerReader();
    unsent.clear();
  }
}

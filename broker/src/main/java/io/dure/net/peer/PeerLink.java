package io.dure.net.peer;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.net.FrameLimits;
import io.dure.net.FrameReader;
import io.dure.net.InboundConnections;
import io.dure.net.RequestMemory;
import io.dure.net.SocketLoop;
import io.dure.net.login.OutgoingLogin;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsTransport;
import io.dure.net.tls.TrustWatch;
import io.dure.text.ErrorText;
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
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.apache.kafka.common.network.TransportLayer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An outgoing connection to a peer address. Connects, sends a hello, sends frames, and reconnects
 * whenever the connection breaks. Confined to an event loop, except for {@link #offer}.
 *
 * <pre>
 *   Waiting ── delay over ─▶ Connecting ── connected ─▶ Greeting ── welcome ─▶ Streaming
 *      ▲──────────────── rejected, disconnected, or timed out ◀──────────────────┘
 * </pre>
 *
 * Between Connecting and Greeting, the link performs the TLS handshake if TLS is enabled, and then
 * SASL authentication if an inter-broker account is configured.
 */
final class PeerLink implements SocketLoop.Channel {
  private static final Logger log = LoggerFactory.getLogger(PeerLink.class);
  private static final long FIRST_DELAY_MS = 5;
  private static final long MAX_DELAY_MS = 100;
  private static final long REJECTED_DELAY_MS = 1_000;
  private static final long PEER_TIMEOUT_MS = 2_000;
  private static final long HANDSHAKE_TIMEOUT_MS = 5_000;
  private static final int RESPONSE_BYTES = 1 << 20;

  /** Decides what a link is used for, and receives its events. */
  interface Owner {
    PeerHello self();

    /** Called when a peer has accepted the connection. Returns false if it is not wanted. */
    boolean welcomed(PeerLink link, PeerHello peer);

    /** Called when an attempt has failed, or when the connection to {@code peer} has closed. */
    void closed(PeerLink link, Optional<NodeId> peer, String reason);

    /** Called when the peer sends data on an open connection. Returns false if it should not. */
    default boolean onData() {
      return false;
    }

    /** Called when the peer's queue has space again after messages were dropped. */
    void onQueueDrained(NodeId peer);

    default void onPeerExited(NodeId peer) {}

    default void onHelloRejected(String reason) {}

    /** See {@link PeerEvents#onAuthenticationFailed}. */
    default void onAuthenticationFailed(Endpoint address, String reason) {}

    /** See {@link PeerEvents#onClosedImmediately}. */
    default void onClosedImmediately(Endpoint address) {}
  }

  private enum State {
    WAITING,
    CONNECTING,
    HANDSHAKING,
    AUTHENTICATING,
    GREETING,
    STREAMING,
    RETIRED
  }

  private final Endpoint address;
  private final SocketLoop sockets;
  private final InboundConnections inboundConnections;
  private final Owner owner;
  private final PeerSendQueue unsent;

  private State state = State.WAITING;
  private Optional<TransportLayer> transport = Optional.empty();
  private Optional<SocketChannel> socket = Optional.empty();
  private Optional<PeerLogin> login = Optional.empty();
  private Optional<TrustWatch> trust = Optional.empty();
  private FrameReader reader;
  private Optional<PeerHello> lastPeer = Optional.empty();

  /** True from the time the last known process connected until its exit has been reported. */
  private boolean exitUnreported;

  private long delayMs = FIRST_DELAY_MS;

  /** The number of connection attempts. A timer set during an earlier attempt is ignored. */
  private int attempts;

  private long dialedMs;
  private boolean reportedOtherVersion;

  /**
   * Whether the next attempt uses plaintext, because the peer closed the connection at the first
   * TLS byte.
   */
  private boolean nextInPlaintext;

  PeerLink(
      Endpoint address,
      SocketLoop sockets,
      InboundConnections inboundConnections,
      AtomicLong queuedBytes,
      Owner owner) {
    this.address = address;
    this.sockets = sockets;
    this.inboundConnections = inboundConnections;
    this.owner = owner;
    this.unsent = new PeerSendQueue(sockets, this, inboundConnections, queuedBytes);
    this.reader = newAnswerReader();
  }

  private static FrameReader newAnswerReader() {
    return new FrameReader(new FrameLimits(RESPONSE_BYTES, new RequestMemory(RESPONSE_BYTES)));
  }

  Endpoint address() {
    return address;
  }

  // ---- connecting

  void dial() {
    if (state != State.WAITING) {
      return;
    }
    state = State.CONNECTING;
    attempts++;
    dialedMs = inboundConnections.nowMs();
    try {
      connect(InetAddress.ofLiteral(address.host()));
    } catch (IllegalArgumentException e) {
      Thread.ofVirtual().name("resolve " + address).start(this::resolve);
    }
  }

  /** Resolves the host name. Runs on a virtual thread because it may block. */
  private void resolve() {
    try {
      InetAddress found = InetAddress.getByName(address.host());
      sockets.loop().execute(() -> connect(found));
    } catch (IOException e) {
      sockets.loop().execute(() -> close("cannot resolve host " + address.host()));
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
      onConnectionRefused();
    } catch (IOException e) {
      close(ErrorText.of(e));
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
        onConnectionRefused();
      }
      return;
    }
    if (state == State.HANDSHAKING) {
      handshake();
      return;
    }
    if (key.isWritable()) {
      flush();
    }
    if (key.isValid() && key.isReadable()) {
      read();
    }
  }

  private void onConnectionRefused() {
    if (exitUnreported && lastPeer.isPresent()) {
      exitUnreported = false;
      owner.onPeerExited(lastPeer.get().node());
    }
    close("connection refused");
  }

  // ---- handshake

  private void onConnected() throws IOException {
    boolean inPlaintext = nextInPlaintext;
    nextInPlaintext = false;
    if (inPlaintext) {
      listen();
      sendHello();
      return;
    }
    Optional<Tls> tls = inboundConnections.brokers().tls();
    if (tls.isEmpty()) {
      authenticate();
      return;
    }
    state = State.HANDSHAKING;
    SelectionKey key = transport.orElseThrow().selectionKey();
    transport =
        Optional.of(
            tls.get()
                .connect(
                    key,
                    address,
                    sockets.tlsBuffers(),
                    sockets.loop(),
                    () -> sockets.call(this, this::handshake)));
    handshake();
  }

  private void handshake() throws IOException {
    if (!(transport.orElseThrow() instanceof TlsTransport secure)) {
      return;
    }
    try {
      secure.handshake();
      if (secure.ready()) {
        Tls tls = inboundConnections.brokers().tls().orElseThrow();
        tls.onConnectedToBroker(secure);
        trust = Optional.of(new TrustWatch(tls, secure));
        authenticate();
      }
    } catch (SSLException e) {
      failAuthentication(PeerRejections.ofHandshake(e));
    } catch (IOException e) {
      nextInPlaintext =
          !secure.hasReceivedData()
              && inboundConnections.brokers().tls().filter(Tls::allowsPlaintext).isPresent();
      if (!secure.hasReceivedData() && !nextInPlaintext) {
        reportHangUp();
      }
      close(ErrorText.of(e));
    }
  }

  private void listen() {
    TransportLayer wire = transport.orElseThrow();
    wire.removeInterestOps(SelectionKey.OP_CONNECT);
    wire.addInterestOps(SelectionKey.OP_READ);
  }

  // ---- authentication

  private void authenticate() {
    listen();
    login =
        inboundConnections
            .brokers()
            .account()
            .map(account -> new PeerLogin(account, sockets, this::onLoginStep));
    if (login.isEmpty()) {
      sendHello();
      return;
    }
    state = State.AUTHENTICATING;
    login.get().begin();
  }

  private void onLoginStep(OutgoingLogin.Step next) {
    transport.orElseThrow().addInterestOps(SelectionKey.OP_READ);
    switch (next) {
      case OutgoingLogin.Step.Send(ByteBuffer frame) -> unsent.addHello(frame);
      case OutgoingLogin.Step.Complete _ -> sendHello();
      case OutgoingLogin.Step.Rejected(String reason) -> {
        delayMs = REJECTED_DELAY_MS;
        failAuthentication(reason);
      }
    }
  }

  private void failAuthentication(String reason) {
    inboundConnections.rejections().connectFailed(address, reason);
    close(reason);
    owner.onAuthenticationFailed(address, reason);
  }

  // ---- greeting

  private void sendHello() {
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
      // With TLS 1.3, the peer verifies this broker's certificate after the handshake has completed
      // locally.
      failAuthentication(PeerRejections.ofHandshake(e));
      return;
    }
    if (n < 0) {
      onClosedByPeer();
      return;
    }
    in.flip();
    if (in.hasRemaining() && state != State.GREETING && state != State.AUTHENTICATING) {
      if (state != State.STREAMING || !owner.onData()) {
        close("the peer sent unexpected data on an outgoing connection");
      }
      return;
    }
    switch (reader.next(in)) {
      case NEED_MORE -> {}
      case NO_MEMORY, BAD_LENGTH -> close("the server is not a Dure broker");
      case FRAME -> {
        if (state == State.AUTHENTICATING) {
          // Stop reading in the meantime, because a peer that rejects authentication closes the
          // connection immediately.
          transport.orElseThrow().removeInterestOps(SelectionKey.OP_READ);
          login.orElseThrow().onResponse(reader.takeFrame());
        } else {
          onHelloResponse(reader.takeFrame());
        }
      }
    }
  }

  /**
   * Handles a close by the remote side. If the peer has not sent anything yet, the connection may
   * have been closed by a proxy in front of a stopped peer.
   */
  private void onClosedByPeer() {
    boolean heard =
        transport.orElseThrow() instanceof TlsTransport
            || login.filter(PeerLogin::hasResponded).isPresent();
    if (heard && state == State.AUTHENTICATING) {
      delayMs = REJECTED_DELAY_MS;
      failAuthentication(PeerRejections.LOGIN_CLOSED);
    } else if (heard && state == State.GREETING) {
      failAuthentication(PeerRejections.NOT_A_BROKER);
    } else {
      if (state != State.STREAMING) {
        reportHangUp();
      }
      close("closed by the peer");
    }
  }

  private void reportHangUp() {
    if (inboundConnections.nowMs() - dialedMs < PeerRejections.IMMEDIATE_CLOSE_MS) {
      owner.onClosedImmediately(address);
    }
  }

  private void onHelloResponse(ByteBuffer frame) {
    PeerHello.Response response;
    try {
      response = PeerHello.readResponse(frame);
    } catch (PeerHello.VersionMismatchException e) {
      if (!reportedOtherVersion) {
        reportedOtherVersion = true;
        owner.onHelloRejected("the broker at %s: %s".formatted(address, e.getMessage()));
      }
      delayMs = REJECTED_DELAY_MS;
      close(String.valueOf(e.getMessage()));
      return;
    } catch (RuntimeException e) {
      close("the server is not a Dure broker: " + e.getMessage());
      return;
    }
    switch (response) {
      case PeerHello.Response.Welcome(PeerHello peer) -> onWelcome(peer);
      case PeerHello.Response.Rejection(String reason, PeerHello peer) -> onRejection(peer, reason);
    }
  }

  private void onWelcome(PeerHello peer) {
    Optional<String> rejection = ClusterMembershipCheck.rejection(owner.self(), peer);
    if (rejection.isPresent()) {
      onRejection(peer, rejection.get());
      return;
    }
    boolean otherProcess = lastPeer.isPresent() && !lastPeer.get().process().equals(peer.process());
    if (otherProcess && exitUnreported) {
      owner.onPeerExited(lastPeer.get().node());
    }
    lastPeer = Optional.of(peer);
    state = State.STREAMING;
    if (!owner.welcomed(this, peer)) {
      exitUnreported = false;
      state = State.GREETING; // no connection to report as lost
      delayMs = REJECTED_DELAY_MS;
      close("already connected to broker " + peer.node().value());
      return;
    }
    exitUnreported = true;
    delayMs = FIRST_DELAY_MS;
    reportedOtherVersion = false;
  }

  private void onRejection(PeerHello peer, String reason) {
    if (peer.process().equals(owner.self().process())) {
      close("the address belongs to this broker");
      state = State.RETIRED;
      return;
    }
    delayMs = REJECTED_DELAY_MS;
    close(reason);
    owner.onHelloRejected(reason);
  }

  // ---- streaming

  /**
   * Queues a frame. May be called on any thread. The frame is dropped if the queue is full or no
   * connection is open.
   */
  void offer(List<ByteBuffer> parts, long bytes) {
    if (unsent.reserve(bytes)) {
      sockets.loop().run(() -> enqueue(parts, bytes));
    } else {
      sockets.loop().run(unsent::onDropped);
    }
  }

  private void enqueue(List<ByteBuffer> parts, long bytes) {
    if (state == State.STREAMING) {
      unsent.add(parts);
    } else {
      unsent.release(bytes);
    }
  }

  @Override
  public void flush() throws IOException {
    if (state != State.STREAMING && state != State.GREETING && state != State.AUTHENTICATING) {
      return;
    }
    if (trust.isPresent() && !trust.get().verify()) {
      close(TrustWatch.WITHDRAWN);
      return;
    }
    unsent.flush(transport.orElseThrow());
    reportDropped();
  }

  private void reportDropped() {
    if (unsent.isEmpty() && state == State.STREAMING && lastPeer.isPresent()) {
      long dropped = unsent.takeDropped();
      if (dropped > 0) {
        log.warn("dropped {} frames to {} because the send queue was full", dropped, address);
        owner.onQueueDrained(lastPeer.get().node());
      }
    }
  }

  @Override
  public void check() {
    reportDropped(); // another queue may have used up the shared limit
    boolean waitsForPeer =
        switch (state) {
          case CONNECTING, HANDSHAKING, AUTHENTICATING, GREETING -> true;
          case STREAMING -> !unsent.isEmpty();
          case WAITING, RETIRED -> false;
        };
    boolean dialling = state == State.CONNECTING || state == State.HANDSHAKING;
    long sinceMs = dialling ? dialedMs : unsent.progressMs();
    boolean computing = state == State.HANDSHAKING || state == State.AUTHENTICATING;
    long limitMs = computing ? HANDSHAKE_TIMEOUT_MS : PEER_TIMEOUT_MS;
    if (waitsForPeer && inboundConnections.nowMs() - sinceMs > limitMs) {
      close("timed out");
    }
  }

  // ---- closing

  /** Ends this connection attempt and schedules the next one. */
  @Override
  public void close(String reason) {
    if (state == State.WAITING || state == State.RETIRED) {
      return;
    }
    boolean wasStreaming = state == State.STREAMING;
    state = State.WAITING;
    release();
    owner.closed(this, lastPeer.filter(_ -> wasStreaming).map(PeerHello::node), reason);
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

  /** Closes the link permanently. */
  void retire() {
    close("the connection is no longer needed");
    state = State.RETIRED;
  }

  private void release() {
    sockets.unregister(this);
    try {
      if (transport.isPresent()) {
        transport.get().close();
      }
      if (socket.isPresent()) {
        socket.get().close();
      }
    } catch (IOException e) {
      log.debug("failed to close the connection to {}", address, e);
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

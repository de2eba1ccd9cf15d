package io.dure.net.peer;

import io.dure.base.Endpoint;
import io.dure.link.Silence;
import io.dure.net.FrameLimits;
import io.dure.net.FrameReader;
import io.dure.net.InboundConnections;
import io.dure.net.RequestMemory;
import io.dure.net.SocketLoop;
import io.dure.net.login.OutgoingLogin;
import io.dure.net.peer.ConnectionFailure.Kind;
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
 * One outgoing connection to a peer's address, from the lookup of the name until it closes.
 * Confined to an event loop, except for {@link #offer} and {@link #confirmedMs}.
 *
 * <pre>
 *   Connecting ─▶ Handshaking (TLS) ─▶ Authenticating (SASL) ─▶ Greeting ─▶ Streaming ─▶ Closed
 * </pre>
 */
final class PeerConnection implements SocketLoop.Channel {
  private static final Logger log = LoggerFactory.getLogger(PeerConnection.class);
  private static final long PEER_TIMEOUT_MS = 2_000;
  private static final long HANDSHAKE_TIMEOUT_MS = 5_000;
  private static final int RESPONSE_BYTES = 1 << 20;

  /** Decides what a connection is used for, and receives its events. */
  interface Owner {
    PeerHello self();

    /** Called with the response to the hello. Must call {@link #open} or {@link #discard}. */
    void onResponse(PeerConnection connection, PeerHello.Response response);

    /** Called when the connection has closed, unless it was discarded. */
    void onClosed(ConnectionFailure failure);

    /** Called when the queue has space again after messages were dropped. */
    void onQueueDrained();
  }

  private enum State {
    CONNECTING,
    HANDSHAKING,
    AUTHENTICATING,
    GREETING,
    STREAMING,
    CLOSED
  }

  private final Endpoint address;
  private final SocketLoop sockets;
  private final InboundConnections inboundConnections;
  private final Owner owner;
  private final PeerSendQueue unsent;
  private final FrameReader reader =
      new FrameReader(new FrameLimits(RESPONSE_BYTES, new RequestMemory(RESPONSE_BYTES)));
  private final Silence silence = new Silence();

  private State state = State.CONNECTING;
  private Optional<InetAddress> resolved = Optional.empty();
  private Optional<TransportLayer> transport = Optional.empty();
  private Optional<SocketChannel> socket = Optional.empty();
  private Optional<PeerLogin> login = Optional.empty();
  private Optional<TrustWatch> trust = Optional.empty();
  private long dialedMs;
  private volatile long confirmedMs;

  /** Whether TLS is skipped, because the peer closed the connection at the first TLS byte. */
  private boolean isPlaintext;

  PeerConnection(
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
  }

  Endpoint address() {
    return address;
  }

  /** Returns the IP address to which the name was resolved. Call only after a response. */
  InetAddress resolved() {
    return resolved.orElseThrow();
  }

  /** Returns the time at which data was last known to have arrived. */
  long confirmedMs() {
    return confirmedMs;
  }

  // ---- connecting

  /** Resolves the name and connects. The owner is not called before this method returns. */
  void dial() {
    NameLookup.resolve(
        address.host(),
        sockets.loop(),
        found -> found.ifPresentOrElse(this::connect, () -> close("cannot resolve the host name")));
  }

  /** Connects to an IP address of the name. */
  void connect(InetAddress to) {
    resolved = Optional.of(to);
    dialedMs = inboundConnections.nowMs();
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
    fail(Kind.REFUSED, "connection refused");
  }

  // ---- handshake

  private void onConnected() throws IOException {
    if (isPlaintext) {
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
      failHandshake(e);
    } catch (IOException e) {
      if (secure.hasReceivedData()) {
        close(ErrorText.of(e));
      } else if (inboundConnections.brokers().tls().filter(Tls::allowsPlaintext).isPresent()) {
        release();
        isPlaintext = true;
        state = State.CONNECTING;
        connect(resolved());
      } else {
        failWithoutResponse(ErrorText.of(e));
      }
    }
  }

  private void failHandshake(SSLException e) {
    Kind kind = PeerRejections.isOtherName(e) ? Kind.OTHER_NAME : Kind.NOT_TRUSTED;
    fail(kind, PeerRejections.ofHandshake(e));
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
      case OutgoingLogin.Step.Send(ByteBuffer frame) -> unsent.addOwn(frame);
      case OutgoingLogin.Step.Complete _ -> sendHello();
      case OutgoingLogin.Step.Rejected(String reason) -> fail(Kind.LOGIN_REJECTED, reason);
    }
  }

  // ---- greeting

  private void sendHello() {
    state = State.GREETING;
    unsent.addOwn(owner.self().requestFrame());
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
      failHandshake(e);
      return;
    }
    if (n < 0) {
      onClosedByPeer();
      return;
    }
    in.flip();
    if (state == State.STREAMING) {
      if (in.hasRemaining()) {
        onConfirmation();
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
      fail(Kind.LOGIN_REJECTED, PeerRejections.LOGIN_CLOSED);
    } else if (heard && state == State.GREETING) {
      fail(Kind.NOT_TRUSTED, PeerRejections.NOT_A_BROKER);
    } else if (state == State.STREAMING) {
      close("closed by the peer");
    } else {
      failWithoutResponse("closed by the peer");
    }
  }

  private void failWithoutResponse(String reason) {
    boolean isImmediate = inboundConnections.nowMs() - dialedMs < PeerRejections.IMMEDIATE_CLOSE_MS;
    fail(isImmediate ? Kind.CLOSED_IMMEDIATELY : Kind.OTHER, reason);
  }

  private void onHelloResponse(ByteBuffer frame) {
    PeerHello.Response response;
    try {
      response = PeerHello.readResponse(frame);
    } catch (PeerHello.VersionMismatchException e) {
      fail(Kind.OTHER_VERSION, String.valueOf(e.getMessage()));
      return;
    } catch (RuntimeException e) {
      close("the server is not a Dure broker: " + e.getMessage());
      return;
    }
    owner.onResponse(this, response);
  }

  /** Starts to carry frames to the process that has accepted the hello. */
  void open() {
    state = State.STREAMING;
    onConfirmation();
  }

  // ---- streaming

  /**
   * Queues a frame. May be called on any thread. The frame is dropped if the queue is full or the
   * connection has closed.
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
    if (unsent.isEmpty() && state == State.STREAMING) {
      long dropped = unsent.takeDropped();
      if (dropped > 0) {
        log.warn("dropped {} frames to {} because the send queue was full", dropped, address);
        owner.onQueueDrained();
      }
    }
  }

  private void onConfirmation() {
    silence.onConfirmation();
    confirmedMs = inboundConnections.nowMs();
  }

  @Override
  public void check() {
    switch (state) {
      case CONNECTING -> closeIfLate(dialedMs, PEER_TIMEOUT_MS);
      case HANDSHAKING -> closeIfLate(dialedMs, HANDSHAKE_TIMEOUT_MS);
      case AUTHENTICATING -> closeIfLate(unsent.progressMs(), HANDSHAKE_TIMEOUT_MS);
      case GREETING -> closeIfLate(unsent.progressMs(), PEER_TIMEOUT_MS);
      case STREAMING -> checkSilence();
      case CLOSED -> {}
    }
  }

  private void closeIfLate(long sinceMs, long limitMs) {
    if (inboundConnections.nowMs() - sinceMs > limitMs) {
      close("timed out");
    }
  }

  private void checkSilence() {
    reportDropped(); // another queue may have used up the shared limit
    if (silence.check()) {
      abort();
      fail(Kind.SILENT, "timed out; the peer has not confirmed any data");
    } else if (unsent.isEmpty()) {
      unsent.addOwn(ByteBuffer.allocate(Integer.BYTES)); // a frame without messages
    }
  }

  // ---- closing

  /** Makes the close discard unsent data, which the kernel would otherwise deliver much later. */
  private void abort() {
    try {
      socket.orElseThrow().setOption(StandardSocketOptions.SO_LINGER, 0);
    } catch (IOException e) {
      log.debug("failed to abort the connection to {}", address, e);
    }
  }

  @Override
  public void close(String reason) {
    fail(Kind.OTHER, reason);
  }

  private void fail(Kind kind, String reason) {
    if (state != State.CLOSED) {
      discard();
      owner.onClosed(new ConnectionFailure(kind, reason));
    }
  }

  /** Closes the connection without notifying the owner. */
  void discard() {
    state = State.CLOSED;
    release();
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
    unsent.clear();
  }
}

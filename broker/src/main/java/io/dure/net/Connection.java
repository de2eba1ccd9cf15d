package io.dure.net;

import io.dure.base.Endpoint;
import io.dure.net.login.Session;
import io.dure.net.tls.TlsTransport;
import io.dure.net.tls.TrustWatch;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import io.dure.wire.RequestFrame;
import io.dure.wire.RequestSink;
import io.dure.wire.ResponseFrame;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.apache.kafka.common.network.TransportLayer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incoming connection, of a client or of another broker: moves bytes between its socket, {@link
 * InboundFrames} and {@link SendQueue}, and closes it when it stalls or idles. Frames go to the
 * {@link RequestPipeline} until a broker says hello; from then on the connection carries only that
 * broker's messages. Confined to one event loop.
 */
final class Connection implements SocketLoop.Channel, InboundFrames.Receiver {
  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  private final SocketLoop sockets;
  private final InboundConnections inbound;
  private final TransportLayer transport;
  private final InetSocketAddress remote;
  private final InboundFrames frames;
  private final SendQueue unsent;
  private final ResponseAccount responses;
  private final RequestPipeline requests;

  /** Takes the memory for requests that are much larger decoded than in their frames. */
  private final MemoryClaim decodedClaim;

  /** Empty if the listener asks for no login. */
  private final Optional<ConnectionLogin> login;

  /** The listener is not for clients alone. */
  private final boolean forBrokers;

  /** The frames are small, and have their memory elsewhere, until the client has logged in. */
  private boolean limited;

  /** Delivers the frame that is held until this broker takes requests. Called on any thread. */
  private final Runnable whenOpen = this::onOpen;

  /** Accepted above {@code max.connections}, in the reserve for other brokers. */
  private final boolean reserved;

  /** The broker at the other end; empty for a client. */
  private Optional<PeerHello> peer = Optional.empty();

  /** Written by the connection's loop, read by all. */
  private volatile long lastTrafficMs;

  /** When the socket last took bytes. */
  private long lastWriteMs;

  /** The last bytes were read while the client had to wait for its quotas. */
  private boolean readInPause;

  /** The connection is counted for the quota of its address, or waits for its turn. */
  private boolean counted;

  /** A join request was received; it is the last one of its connection. */
  private boolean joining;

  private boolean closed;

  /** Present if the other side is identified by its certificate. */
  private Optional<TrustWatch> trust = Optional.empty();

  /** Takes over an accepted socket, on the event loop. */
  static void adopt(Accepted accepted) throws IOException {
    new Connection(accepted, PlaintextTransportLayer::new);
  }

  /**
   * Takes over a socket from its {@link IncomingHandshake}, on the event loop.
   *
   * @param first bytes that were already read; if empty, the transport may hold some
   */
  static void adopt(
      Accepted accepted,
      Function<SelectionKey, TransportLayer> transport,
      Optional<ByteBuffer> first)
      throws IOException {
    var connection = new Connection(accepted, transport);
    accepted
        .sockets()
        .call(
            connection,
            () -> {
              connection.identify(accepted.security());
              if (connection.closed) {
                return;
              }
              if (first.isPresent()) {
                connection.frames.cut(first.get());
              } else {
                connection.read();
              }
            });
  }

  private Connection(Accepted accepted, Function<SelectionKey, TransportLayer> transport)
      throws IOException {
    this.sockets = accepted.sockets();
    this.inbound = accepted.inbound();
    this.remote = accepted.remote();
    var local = (InetSocketAddress) accepted.socket().getLocalAddress();
    var arrivedAt = new Endpoint(local.getAddress().getHostAddress(), local.getPort());
    this.lastTrafficMs = inbound.nowMs();
    this.reserved = accepted.reserved();
    this.transport =
        transport.apply(sockets.register(accepted.socket(), SelectionKey.OP_READ, this));
    this.unsent = new SendQueue(sockets, this);
    this.responses =
        new ResponseAccount(
            inbound.responseMemory(), unsent, () -> sockets.loop().run(this::evict));
    this.decodedClaim = new MemoryClaim(sockets, this::onDecodedMemory);
    this.login =
        accepted
            .security()
            .logins()
            .map(logins ->
                new ConnectionLogin(
                    logins, inbound, sockets, unsent, remote.getAddress(), new LoginHost()));
    this.forBrokers = accepted.security().forBrokers();
    this.limited = login.isPresent();
    this.frames =
        new InboundFrames(
            this.transport,
            sockets,
            this,
            accepted
                .security()
                .logins()
                .map(logins -> beforeLogin(logins.settings().maxFrameBytes()))
                .orElseGet(this::usual));
    this.requests =
        new RequestPipeline(remote, arrivedAt, sockets, inbound, unsent, this::afterResponses);
    sockets.traffic().connected(1);
  }

  private FrameLimits usual() {
    return new FrameLimits(inbound.settings().maxFrameBytes(), inbound.memory());
  }

  private FrameLimits beforeLogin(int maxFrameBytes) {
    return new FrameLimits(maxFrameBytes, inbound.loginMemory());
  }

  /** Names the client by its certificate; a login names it anew. */
  private void identify(ListenerSecurity security) {
    if (transport instanceof TlsTransport secure && !secure.isAnonymous()) {
      trust = security.tls().map(tls -> new TrustWatch(tls, secure));
    }
    security
        .principal(transport)
        .ifPresentOrElse(
            requests::identify,
            () ->
                refuse(
                    "ssl.principal.mapping.rules have no name for its certificate; end them with"
                        + " DEFAULT"));
  }

  SocketLoop sockets() {
    return sockets;
  }

  // ---- the socket

  @Override
  public void onReady(SelectionKey key) throws IOException {
    if (key.isWritable()) {
      flush();
    }
    if (!closed && key.isValid() && key.isReadable()) {
      read();
    }
  }

  private void read() throws IOException {
    ByteBuffer in = sockets.readBuffer();
    readInPause = requests.isPaused();
    if (transport instanceof PlaintextTransportLayer) {
      // In a pause, up to the end of the request that has begun. TLS reads whole records, and few
      // at a time.
      int wanted = readInPause ? frames.missingBytes() : in.capacity();
      in.limit(Math.min(in.capacity(), Math.min(wanted, frames.readableBytes())));
    }
    int n = transport.read(in);
    if (n < 0) {
      close(
          frames.isMidFrame()
              ? "truncated request: the client left in the middle of %d bytes"
                  .formatted(frames.announcedBytes())
              : "");
      return;
    }
    lastTrafficMs = inbound.nowMs();
    if (peer.isEmpty()) {
      sockets.traffic().read(n);
    }
    frames.cut(in.flip());
  }

  @Override
  public void flush() throws IOException {
    if (closed) {
      return;
    }
    write();
    if (closed || !unsent.isEmpty()) {
      return;
    }
    if (unsent.closeReason().isPresent()) {
      close(unsent.closeReason().get());
    } else {
      frames.resume();
    }
  }

  private void write() throws IOException {
    long written = unsent.flush(transport);
    if (written > 0) {
      lastWriteMs = inbound.nowMs();
      lastTrafficMs = lastWriteMs;
      sockets.traffic().written(written);
    }
    responses.afterWrite(lastWriteMs);
  }

  // ---- requests

  @Override
  public boolean isFull() {
    return unsent.closeReason().isPresent()
        || joining
        || requests.isFull()
        || responses.isOverdrawn()
        || (login.isPresent() && login.get().isBusy());
  }

  /**
   * Requests that had been read when the pause began are served, and a request that had begun to
   * arrive is read to its end, so that they take no memory while the client waits.
   */
  @Override
  public boolean isPausedBefore(int bytes) {
    return requests.isPaused() && (bytes == 0 || readInPause);
  }

  @Override
  public void onFrame(ByteBuffer frame) {
    if (trust.isPresent() && !trust.get().verify()) {
      frames.free(frame);
      close(TrustWatch.WITHDRAWN);
    } else if (peer.isPresent()) {
      onPeerFrame(peer.get(), frame);
    } else if (!requests.mayStart(frame)) {
      frames.hold(frame);
      requests.onRequestWaits(frame);
    } else if (login.isEmpty() || !isForLogin(frame, login.get())) {
      onRequest(frame);
    }
  }

  private boolean isForLogin(ByteBuffer frame, ConnectionLogin to) {
    if (to.isBegunByClient(frame)) {
      Optional<RequestSink> sink = inbound.sink();
      if (sink.isEmpty()) {
        frames.hold(frame);
        inbound.whenOpen(whenOpen);
        return true;
      }
      if (waitsForItsTurn(sink.get())) {
        frames.hold(frame);
        return true;
      }
    }
    if (to.takes(frame)) {
      return true;
    }
    if (!to.isFirst()) {
      countAsRequest(frame);
      endLimits();
    }
    return false;
  }

  /** A request gives its memory back where requests have it, also one before the login. */
  private void countAsRequest(ByteBuffer frame) {
    if (limited) {
      frames.moveTo(inbound.memory(), frame);
    }
  }

  private void endLimits() {
    if (limited) {
      limited = false;
      frames.limit(usual());
    }
  }

  private void onRequest(ByteBuffer frame) {
    Optional<RequestSink> sink = inbound.sink();
    RequestFrame request =
        RequestFrame.decode(
            frame.duplicate(),
            sink.map(RequestSink::served).orElse(Set.of()),
            inbound.sizes().decodedBytes());
    switch (request) {
      case RequestFrame.Hello(int correlationId, PeerHello hello) -> {
        frames.free(frame);
        objection().ifPresentOrElse(this::refuse, () -> onHello(correlationId, hello));
      }
      case RequestFrame.HelloOfOther(int correlationId, short version) -> {
        frames.free(frame);
        objection()
            .ifPresentOrElse(
                this::refuse,
                () -> answerHello(correlationId, inbound.peers().onOtherVersion(version)));
      }
      case RequestFrame.Join(int correlationId, String token) -> {
        frames.free(frame);
        onJoin(correlationId, token);
      }
      case RequestFrame _ when reserved -> {
        frames.free(frame);
        closeAsSurplus();
      }
      case RequestFrame _ when sink.isEmpty() -> {
        frames.hold(frame);
        inbound.whenOpen(whenOpen);
      }
      case RequestFrame _ when waitsForItsTurn(sink.get()) -> frames.hold(frame);
      case RequestFrame.Decoded decoded when !takeMemoryFor(decoded) -> frames.hold(frame);
      case RequestFrame.Decoded decoded -> {
        countAsRequest(frame);
        requests.start(decoded, frame, sink.get());
      }
      case RequestFrame.Admin admin -> {
        countAsRequest(frame);
        requests.start(admin, frame, sink.get());
      }
      case RequestFrame.FutureApiVersions apiVersions -> {
        countAsRequest(frame);
        requests.start(apiVersions, frame);
      }
      case RequestFrame.Refused(String reason) -> {
        frames.free(frame);
        close(reason);
      }
      case RequestFrame.TooLarge tooLarge -> {
        frames.free(frame);
        closeFor(
            Overload.REQUEST_TOO_LARGE,
            "its %s request of %d bytes has too many entries for the heap"
                .formatted(tooLarge.api().name, frame.limit()));
      }
    }
  }

  private boolean takeMemoryFor(RequestFrame.Decoded request) {
    long bytes = RequestPipeline.decodedBytes(request);
    return bytes == 0 || decodedClaim.take(inbound.memory(), RequestMemory.Kind.DECODED, bytes);
  }

  private void onDecodedMemory() {
    if (unsent.closeReason().isEmpty()) {
      frames.release();
    }
  }

  /**
   * Delays the first request of a client whose address connects too often. Connections are not left
   * unaccepted instead, as they may be those of brokers.
   */
  private boolean waitsForItsTurn(RequestSink sink) {
    if (counted) {
      return false;
    }
    counted = true;
    long waitMs = sink.connectionWaitMs(remote.getAddress());
    if (waitMs > 0) {
      sockets.loop().schedule(waitMs, frames::release);
    }
    return waitMs > 0;
  }

  private void onOpen() {
    sockets.loop().execute(frames::release);
  }

  private void afterResponses() {
    responses.update();
    if (responses.isOverdrawn()) {
      // One turn of the event loop could otherwise queue a response for each of its connections.
      sockets.call(this, this::write);
    }
    if (frames.isHolding() && requests.isEmpty() && unsent.closeReason().isEmpty()) {
      frames.release();
    } else {
      frames.resume();
    }
  }

  // ---- peers

  /** Why the other end is not taken for a broker; empty if it is. */
  private Optional<String> objection() {
    if (!forBrokers) {
      return Optional.of(
          "it says hello as a broker to a listener for clients; have it connect to the one that"
              + " inter.broker.listener.name names");
    }
    return inbound
        .brokers()
        .objection(
            transport,
            login.flatMap(ConnectionLogin::session),
            remote.getAddress().getHostAddress());
  }

  private void onHello(int correlationId, PeerHello hello) {
    PeerHello.Answer answer = inbound.peers().onHello(hello, this);
    answerHello(correlationId, answer);
    if (answer instanceof PeerHello.Answer.Welcome) {
      peer = Optional.of(hello);
      watchBrokerCertificate();
      sockets.traffic().connected(-1);
      frames.limit(
          new FrameLimits(
              NetSettings.PEER_FRAME_BYTES, new RequestMemory(2L * NetSettings.PEER_FRAME_BYTES)));
    }
  }

  /** A broker's certificate counts even where the handshake does not check those of clients. */
  private void watchBrokerCertificate() {
    if (trust.isEmpty() && transport instanceof TlsTransport secure) {
      trust = inbound.brokers().watch(secure, login.flatMap(ConnectionLogin::session));
    }
  }

  private void answerHello(int correlationId, PeerHello.Answer answer) {
    unsent.add(new ResponseFrame.Bytes(PeerHello.answerFrame(correlationId, answer)));
    if (answer instanceof PeerHello.Answer.Refusal(String reason, var _)) {
      unsent.closeWhenSent("refused: " + reason);
    }
  }

  private void onJoin(int correlationId, String token) {
    joining = true;
    Consumer<JoinRequest.Answer> done =
        answer -> sockets.loop().execute(() -> answerJoin(correlationId, answer));
    if (transport instanceof TlsTransport) {
      inbound.peers().onJoin(token, remote.getAddress().getHostAddress(), done);
    } else {
      done.accept(new JoinRequest.Answer.Refused("it shows a join token without TLS"));
    }
  }

  private void answerJoin(int correlationId, JoinRequest.Answer answer) {
    switch (answer) {
      case JoinRequest.Answer.Accepted _ -> {}
      case JoinRequest.Answer.Refused(String reason) ->
          inbound.refusals().failedLogin(remote.getAddress(), reason);
      case JoinRequest.Answer.Undecided(String reason) ->
          inbound.refusals().failedLogin(remote.getAddress(), reason);
    }
    if (!closed) {
      unsent.add(new ResponseFrame.Bytes(JoinRequest.answerFrame(correlationId, answer)));
      unsent.closeWhenSent("");
    }
  }

  private void onPeerFrame(PeerHello from, ByteBuffer frame) {
    frames.free(frame);
    if (!inbound.peers().onFrame(from, this, frame)) {
      close("node " + from.node().value() + " sent a malformed frame");
    }
  }

  // ---- ends

  /** The time since the last traffic; from any thread. */
  long silentMs() {
    return inbound.nowMs() - lastTrafficMs;
  }

  @Override
  public void refuseFrame(int announcedBytes) {
    if (FirstBytes.isTls(announcedBytes)) {
      refuse(
          "they use TLS, and this port has none; set security.protocol=%s in the client, or"
                  .formatted(login.isPresent() ? "SASL_PLAINTEXT" : "PLAINTEXT")
              + " listeners=%s://HOST:PORT here".formatted(login.isPresent() ? "SASL_SSL" : "SSL"));
    } else if (!limited
        && announcedBytes > 0
        && announcedBytes <= inbound.settings().maxFrameBytes()) {
      closeFor(
          Overload.REQUEST_TOO_LARGE,
          "its request has %d bytes, and the heap can hold one of %d"
              .formatted(announcedBytes, inbound.sizes().frameBytes()));
    } else {
      close("a frame of " + announcedBytes + " bytes is not a request, or too large");
    }
  }

  @Override
  public void onNoMemory() {
    closeFor(Overload.NO_REQUEST_MEMORY, "there is no memory for its request");
  }

  private void evict() {
    closeFor(
        Overload.RESPONSES_NOT_READ,
        "it has not read %d bytes of responses, and the memory for responses is full"
            .formatted(unsent.retainedBytes()));
  }

  private void closeFor(Overload kind, String detail) {
    if (!closed) {
      inbound.onOverload(remote.getAddress(), kind, detail);
      close("");
    }
  }

  private void closeAsSurplus() {
    inbound.onTooManyConnections();
    close("");
  }

  /** Closes the connection of somebody who is likely to try again for ever. */
  private void refuse(String reason) {
    inbound.refusals().refused(remote.getAddress(), reason);
    close("");
  }

  @Override
  public void check() {
    if (trust.isPresent() && !trust.get().verify()) {
      close(TrustWatch.WITHDRAWN);
      return;
    }
    if (peer.isPresent()) {
      return;
    }
    if (frames.waitsForMemory() || decodedClaim.isWaiting()) {
      lastTrafficMs = inbound.nowMs(); // the client is not silent: its socket is not read
    }
    long silentMs = silentMs();
    if (reserved && silentMs > NetSettings.RESERVED_SILENCE_MS) {
      closeAsSurplus();
    } else if (!frames.checkWait() || !decodedClaim.checkProgress()) {
      onNoMemory();
    } else if (!frames.checkPace()) {
      closeFor(
          Overload.REQUEST_TOO_SLOW,
          "its request of %d bytes arrives too slowly, and other requests wait for memory"
              .formatted(frames.announcedBytes()));
    } else if (frames.isMidFrame() && silentMs > NetSettings.STALLED_MS) {
      close("a request of " + frames.announcedBytes() + " bytes does not go on");
    } else if (silentMs > inbound.settings().idleMs() && requests.isEmpty()) {
      close("");
    }
    if (!frames.isHolding()) {
      login.ifPresent(ConnectionLogin::check);
    }
  }

  /** Closes the connection; an empty reason is not logged. */
  @Override
  public void close(String reason) {
    if (closed) {
      return;
    }
    closed = true;
    if (!reason.isEmpty()) {
      log.info("closing the connection of {}: {}", remote, reason);
    }
    sockets.forget(this);
    if (peer.isEmpty()) {
      sockets.traffic().connected(-1);
    }
    inbound.disconnected();
    inbound.doesNotWait(whenOpen);
    frames.close();
    decodedClaim.close();
    unsent.clear();
    responses.update();
    login.ifPresent(ConnectionLogin::close);
    try {
      transport.close();
    } catch (IOException e) {
      log.debug("closing the socket of {}", remote, e);
    }
    requests.close();
    peer.ifPresent(from -> inbound.peers().onClosed(from.node(), this));
  }

  /** What the login of this connection may do with it. */
  private final class LoginHost implements ConnectionLogin.Host {
    @Override
    public boolean isCertifiedBroker() {
      if (!(transport instanceof TlsTransport secure) || objection().isPresent()) {
        return false;
      }
      inbound.brokers().tls().flatMap(tls -> tls.trusted(secure)).ifPresent(requests::identify);
      watchBrokerCertificate();
      return true;
    }

    @Override
    public void onLoggedIn(Session session) {
      requests.identify(session.principal());
      endLimits();
    }

    @Override
    public void free(ByteBuffer frame) {
      frames.free(frame);
    }

    @Override
    public void resume() {
      frames.resume();
    }

    @Override
    public void close(String reason) {
      Connection.this.close(reason);
    }
  }
}

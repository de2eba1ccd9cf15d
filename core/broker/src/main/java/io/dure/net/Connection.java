package io.dure.net;

import io.dure.net.listener.IncomingHandshake;
import io.dure.net.login.Session;
import io.dure.net.tls.TlsTransport;
import io.dure.net.tls.TrustWatch;
import io.dure.wire.PeerHello;
import io.dure.wire.RequestFrame;
import io.dure.wire.RequestSink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An incoming connection from a client or another broker. Moves bytes between its socket, {@link
 * InboundFrames} and {@link SendQueue}, and closes the socket if it stalls or is idle. Frames are
 * passed to the {@link RequestPipeline} until a broker sends a hello; after that, the connection
 * carries only that broker's messages. Confined to one event loop.
 */
public final class Connection implements SocketLoop.Channel, InboundFrames.Receiver {
  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  private static final long DEPARTURE_STEP_MS = 20;

  private final Accepted accepted;
  private final SocketLoop sockets;
  private final InboundConnections inbound;
  private final TransportLayer transport;
  private final InetSocketAddress remote;
  private final InboundFrames frames;
  private final SendQueue unsent;
  private final ResponseAccount responses;
  private final ConnectionClient client;
  private final RequestPipeline requests;
  private final Departure departure;
  private final RemoteEnd remoteEnd;
  private final ClientAdmission admission;

  /** Acquires memory for requests whose decoded form is much larger than their frame. */
  private final MemoryClaim decodedClaim;

  private final WriteTurns.Client writeTurn;

  /** Empty if the listener does not require SASL authentication. */
  private final Optional<ConnectionLogin> login;

  /** The remote broker; empty for a client. */
  private Optional<IncomingPeer> peer = Optional.empty();

  /** Written by the connection's event loop and read by any thread. */
  private volatile long lastTrafficMs;

  /** The time of the last successful write to the socket. */
  private long lastWriteMs;

  /** Whether the last read happened while the client was throttled. */
  private boolean readInPause;

  private boolean isReceiveBufferFixed;
  private boolean closed;

  /** Takes ownership of an accepted socket. Called on the event loop. */
  public static void adopt(Accepted accepted) throws IOException {
    new Connection(accepted, PlaintextTransportLayer::new);
  }

  /**
   * Takes ownership of a socket from its {@link IncomingHandshake}. Called on the event loop.
   *
   * @param first bytes that have already been read; if empty, the transport may have buffered some
   */
  public static void adopt(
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
              connection.remoteEnd.identify(connection.client::setPrincipal, connection::reject);
              if (connection.closed) {
                return;
              }
              if (first.isPresent()) {
                connection.frames.parse(first.get());
              } else {
                connection.read();
              }
            });
  }

  private Connection(Accepted accepted, Function<SelectionKey, TransportLayer> transport)
      throws IOException {
    this.accepted = accepted;
    this.sockets = accepted.sockets();
    this.inbound = accepted.inbound();
    this.remote = accepted.remote();
    this.lastTrafficMs = inbound.nowMs();
    this.transport =
        transport.apply(sockets.register(accepted.socket(), SelectionKey.OP_READ, this));
    this.unsent = new SendQueue(sockets, this);
    this.responses =
        new ResponseAccount(
            inbound.responseMemory(), unsent, () -> sockets.loop().run(this::evict));
    this.decodedClaim = new MemoryClaim(sockets, this::retryHeld);
    this.writeTurn = sockets.writeTurns().newClient(this::retryHeld);
    this.login =
        accepted
            .security()
            .logins()
            .map(logins ->
                new ConnectionLogin(
                    logins, inbound, sockets, unsent, remote.getAddress(), new LoginHost()));
    this.remoteEnd = new RemoteEnd(accepted, remote.getAddress(), this.transport, unsent, login);
    this.frames =
        new InboundFrames(this.transport, sockets, this, ClientAdmission.firstLimits(accepted));
    this.admission = new ClientAdmission(accepted, remote.getAddress(), frames, () -> close(""));
    this.departure = new Departure(accepted.socket(), inbound.producers());
    this.client = new ConnectionClient(remote, () -> sockets.loop().execute(() -> close("")));
    this.requests =
        new RequestPipeline(
            remote,
            client,
            accepted.arrivedAt(),
            sockets,
            inbound,
            unsent,
            departure,
            this::afterResponses);
    sockets.traffic().connected(1);
  }

  public SocketLoop sockets() {
    return sockets;
  }

  // ---- socket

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
      // While throttled, read only to the end of the current request. TLS reads complete records, a
      // few at a time.
      int wanted = readInPause ? frames.missingBytes() : in.capacity();
      in.limit(Math.min(in.capacity(), Math.min(wanted, frames.readableBytes())));
    }
    int n = transport.read(in);
    if (n < 0) {
      close(
          frames.isMidFrame()
              ? "incomplete request: the client disconnected while sending %d bytes"
                  .formatted(frames.announcedBytes())
              : "");
      return;
    }
    lastTrafficMs = inbound.nowMs();
    if (peer.isEmpty()) {
      sockets.traffic().read(n);
    } else if (n > 0) {
      peer.get().onData(lastTrafficMs);
    }
    frames.parse(in.flip());
    if (!closed
        && !isReceiveBufferFixed
        && requests.writesToManyPartitions()
        && inbound.settings().receiveBufferBytes() > 0) {
      // The kernel would otherwise accept all the requests that should wait in the producer.
      isReceiveBufferFixed = true;
      transport
          .socketChannel()
          .setOption(StandardSocketOptions.SO_RCVBUF, inbound.settings().receiveBufferBytes());
    }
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
      sockets.traffic().written(peer.isEmpty() ? written : 0);
    }
    responses.afterWrite(lastWriteMs);
  }

  // ---- requests

  @Override
  public boolean isFull() {
    return unsent.closeReason().isPresent()
        || remoteEnd.isJoining()
        || requests.isFull()
        || responses.isOverdrawn()
        || (login.isPresent() && login.get().isBusy());
  }

  /**
   * Requests that were read before throttling started are processed, and a partially received
   * request is read to its end, so that they do not hold memory while the client is throttled.
   */
  @Override
  public boolean isPausedBefore(int bytes) {
    return requests.isPaused() && (bytes == 0 || readInPause);
  }

  @Override
  public void onFrame(ByteBuffer frame) {
    if (!remoteEnd.isTrusted()) {
      frames.free(frame);
      close(TrustWatch.WITHDRAWN);
    } else if (peer.isPresent()) {
      frames.free(frame);
      if (!inbound.peers().onFrame(peer.get().hello(), this, frame)) {
        close("broker " + peer.get().hello().node().value() + " sent a malformed frame");
      }
    } else if (!requests.mayStart(frame)) {
      frames.hold(frame);
      requests.onRequestWaits(frame);
    } else if (login.isEmpty() || !tryHandleAuthentication(frame, login.get())) {
      onRequest(frame);
    }
  }

  private boolean tryHandleAuthentication(ByteBuffer frame, ConnectionLogin to) {
    if (to.isFirstClientFrame(frame) && !admission.tryAdmit(frame, inbound.sink())) {
      return true;
    }
    if (to.tryHandle(frame)) {
      return true;
    }
    if (!to.isFirst()) {
      admission.countAsRequest(frame);
      admission.liftPreAuthLimits();
    }
    return false;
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
        remoteEnd.rejection().ifPresentOrElse(this::reject, () -> onHello(correlationId, hello));
      }
      case RequestFrame.IncompatibleHello(int correlationId, short version) -> {
        frames.free(frame);
        remoteEnd
            .rejection()
            .ifPresentOrElse(
                this::reject,
                () ->
                    remoteEnd.sendHelloResponse(
                        correlationId, inbound.peers().onOtherVersion(version)));
      }
      case RequestFrame.Join(int correlationId, String token) -> {
        frames.free(frame);
        remoteEnd.onJoin(correlationId, token);
      }
      case RequestFrame _ when !admission.tryAdmit(frame, sink) -> {}
      case RequestFrame _ when departure.discards(request) -> frames.free(frame);
      case RequestFrame.Decoded decoded
          when !(hasTurn(decoded, frame, sink.get()) && acquireMemoryFor(decoded)) ->
          frames.hold(frame);
      case RequestFrame.Decoded decoded -> {
        admission.countAsRequest(frame);
        requests.start(decoded, frame, sink.get(), isIdentified());
      }
      case RequestFrame.Admin admin -> {
        admission.countAsRequest(frame);
        requests.start(admin, frame, sink.get());
      }
      case RequestFrame.FutureApiVersions apiVersions -> {
        admission.countAsRequest(frame);
        requests.start(apiVersions, frame);
      }
      case RequestFrame.Rejected(String reason) -> {
        frames.free(frame);
        close(reason);
      }
      case RequestFrame.TooLarge tooLarge -> {
        frames.free(frame);
        closeFor(
            Overload.REQUEST_TOO_LARGE,
            "the %s request of %d bytes has too many entries to fit in the heap"
                .formatted(tooLarge.api().name, frame.limit()));
      }
    }
  }

  private boolean isIdentified() {
    return login.isEmpty() || !login.get().isFirst();
  }

  private void onHello(int correlationId, PeerHello hello) {
    SocketLoop owner = inbound.peers().loopFor(hello).orElse(sockets);
    if (owner.equals(sockets) || !unsent.isEmpty()) {
      respondToHello(correlationId, hello);
      return;
    }
    // The peer sends nothing until it has the response, so no bytes are left behind.
    remoteEnd.watchBrokerCertificate();
    leaveLoop();
    transport.selectionKey().cancel();
    owner.loop().execute(() -> continueOn(owner, correlationId, hello));
  }

  /** Runs on the loop that takes over the socket. This object is no longer used elsewhere. */
  private void continueOn(SocketLoop owner, int correlationId, PeerHello hello) {
    try {
      var moved = new Connection(accepted.movedTo(owner), key -> transportOn(owner, key));
      moved.remoteEnd.inherit(remoteEnd);
      owner.call(moved, () -> moved.respondToHello(correlationId, hello));
    } catch (IOException e) {
      log.debug("the connection from {} was closed while it moved to its loop", remote, e);
      accepted.slot().release();
      closeTransport();
    }
  }

  private TransportLayer transportOn(SocketLoop owner, SelectionKey key) {
    if (transport instanceof TlsTransport secure) {
      secure.moveTo(key, owner.tlsBuffers(), owner.loop());
      return secure;
    }
    return new PlaintextTransportLayer(key);
  }

  private void respondToHello(int correlationId, PeerHello hello) {
    if (hello.forReplication() && !inbound.slots().hasRoomForReplication()) {
      close(""); // the control connection carries the records instead
      return;
    }
    PeerHello.Response response = inbound.peers().onHello(hello, this);
    remoteEnd.sendHelloResponse(correlationId, response);
    if (response instanceof PeerHello.Response.Welcome) {
      client.close();
      peer = Optional.of(new IncomingPeer(hello, unsent));
      admission.exempt(hello.forReplication());
      remoteEnd.watchBrokerCertificate();
      sockets.traffic().connected(-1);
      frames.limit(
          new FrameLimits(
              NetSettings.PEER_FRAME_BYTES, new RequestMemory(2L * NetSettings.PEER_FRAME_BYTES)));
    }
  }

  private boolean hasTurn(RequestFrame.Decoded request, ByteBuffer frame, RequestSink sink) {
    return request.api() != ApiKeys.PRODUCE
        || writeTurn.tryStart(frame.limit(), requests.inFlightBytes(), sink::tryAdmitWrite);
  }

  private boolean acquireMemoryFor(RequestFrame.Decoded request) {
    long bytes = RequestPipeline.decodedBytes(request);
    return bytes == 0
        || decodedClaim.tryAcquire(inbound.memory(), RequestMemory.Kind.DECODED, bytes);
  }

  private void retryHeld() {
    if (unsent.closeReason().isEmpty()) {
      frames.release();
    }
  }

  private void afterResponses() {
    writeTurn.onCompleted(requests.inFlightBytes());
    responses.update();
    if (responses.isOverdrawn()) {
      // Otherwise a single event loop iteration could queue a response for every connection.
      sockets.call(this, this::write);
    }
    if (frames.isHolding() && requests.isEmpty() && unsent.closeReason().isEmpty()) {
      frames.release();
    } else {
      frames.resume();
    }
  }

  // ---- closing

  /** Returns the time since the last traffic, in milliseconds. May be called on any thread. */
  public long idleMs() {
    return inbound.nowMs() - lastTrafficMs;
  }

  @Override
  public void rejectFrame(int announcedBytes) {
    if (admission.isExcess() && peer.isEmpty() && FirstBytes.isTls(announcedBytes)) {
      close(""); // logs the limit; the commands probe for TLS after a connection was closed
    } else if (FirstBytes.isTls(announcedBytes)) {
      reject(FirstBytes.unexpectedTls(login.isPresent()));
    } else if (!admission.hasPreAuthLimits()
        && announcedBytes > 0
        && announcedBytes <= inbound.settings().maxFrameBytes()) {
      closeFor(
          Overload.REQUEST_TOO_LARGE,
          "the request of %d bytes exceeds the maximum of %d bytes that the heap can hold"
              .formatted(announcedBytes, inbound.sizes().frameBytes()));
    } else {
      close(
          "invalid frame size of "
              + announcedBytes
              + " bytes: the data is not a request, or the request is too large");
    }
  }

  @Override
  public void onNoMemory() {
    closeFor(Overload.NO_REQUEST_MEMORY, "not enough memory for the request");
  }

  private void evict() {
    closeFor(
        Overload.RESPONSES_NOT_READ,
        "the client has not read %d bytes of responses, and response memory is exhausted"
            .formatted(unsent.retainedBytes()));
  }

  private void closeFor(Overload kind, String detail) {
    if (!closed) {
      inbound.onOverload(remote.getAddress(), kind, detail);
      close("");
    }
  }

  /** Rejects a client that is likely to retry indefinitely, with rate-limited logging. */
  private void reject(String reason) {
    inbound.rejections().rejected(remote.getAddress(), reason);
    close("");
  }

  @Override
  public void check() {
    if (!remoteEnd.isTrusted()) {
      close(TrustWatch.WITHDRAWN);
      return;
    }
    if (peer.isPresent()) {
      if (peer.get().isAbandoned(idleMs())) {
        close("timed out; broker " + peer.get().hello().node().value() + " has sent no data");
      }
      return;
    }
    if (frames.isWaitingForMemory() || decodedClaim.isWaiting() || writeTurn.isWaiting()) {
      lastTrafficMs =
          inbound.nowMs(); // the client is not idle; the broker is not reading its socket
    }
    long idleMs = idleMs();
    if (idleMs > ConnectionClient.SILENT_MS && isIdentified()) {
      inbound.sink().ifPresent(client::linkIfAuthenticated);
    }
    if (admission.isExcess() && idleMs > NetSettings.RESERVED_IDLE_MS) {
      close("");
    } else if (!frames.checkWait() || !decodedClaim.checkProgress()) {
      onNoMemory();
    } else if (!frames.checkPace()) {
      closeFor(
          Overload.REQUEST_TOO_SLOW,
          ("the request of %d bytes is arriving too slowly while other requests are waiting"
                  + " for memory")
              .formatted(frames.announcedBytes()));
    } else if (frames.isMidFrame() && idleMs > NetSettings.STALLED_MS) {
      close("timed out while receiving a request of " + frames.announcedBytes() + " bytes");
    } else if (idleMs > inbound.settings().idleMs() && requests.mayCloseAfter(idleMs)) {
      close("");
    }
    if (!frames.isHolding()) {
      login.ifPresent(ConnectionLogin::check);
    }
    checkDrain();
  }

  /** See {@link DependentProducers}. */
  private void checkDrain() {
    boolean isSilent = departure.checkSilence();
    if (!departure.isAffected() || !inbound.producers().mustLeave()) {
      return;
    }
    if (isSilent && requests.isEmpty() && unsent.isEmpty() && frames.isEmpty()) {
      close("");
    } else if (!departure.hasBegun() && client.software().survivesDisconnect()) {
      departForDrain();
    }
  }

  private void departForDrain() {
    sockets.call(this, () -> depart(Departure.DRAIN_PATIENCE_MS));
    if (departure.needsAdvance()) {
      sockets.loop().schedule(DEPARTURE_STEP_MS, this::departForDrain);
    }
  }

  private void depart(long patienceMs) throws IOException {
    var _ = markUnreadWrites();
    long idleMs = frames.isEmpty() ? idleMs() : 0;
    boolean owesResponse = requests.owesResponse() || !unsent.isEmpty();
    departure.advance(owesResponse, idleMs, patienceMs, inbound.nowMs());
  }

  @Override
  public Optional<BooleanSupplier> markUnreadWrites() {
    return departure.isAffected() ? frames.mark() : Optional.empty();
  }

  @Override
  public boolean dismiss() throws IOException {
    depart(Departure.PATIENCE_MS);
    return departure.isPending(inbound.nowMs());
  }

  /** Closes the connection; an empty reason is not logged. */
  @Override
  public void close(String reason) {
    if (closed) {
      return;
    }
    if (!reason.isEmpty()) {
      log.info("closing the connection from {}: {}", remote, reason);
    }
    admission.close(peer.isEmpty() && !remoteEnd.isJoining());
    leaveLoop();
    closeTransport();
    peer.ifPresent(from -> inbound.peers().onClosed(from.hello().node(), this));
  }

  /** Releases everything except the socket and its slot. */
  private void leaveLoop() {
    closed = true;
    sockets.unregister(this);
    if (peer.isEmpty()) {
      sockets.traffic().connected(-1);
    }
    frames.close();
    decodedClaim.close();
    writeTurn.close();
    departure.onClosed();
    unsent.clear();
    responses.update();
    login.ifPresent(ConnectionLogin::close);
    remoteEnd.close();
    requests.close();
  }

  private void closeTransport() {
    try {
      transport.close();
    } catch (IOException e) {
      log.debug("failed to close the connection from {}", remote, e);
    }
  }

  /** The operations that authentication may perform on this connection. */
  private final class LoginHost implements ConnectionLogin.Host {
    @Override
    public boolean isCertifiedBroker() {
      return remoteEnd.certifyBroker(client::setPrincipal);
    }

    @Override
    public void onAuthenticated(Session session, String clientId) {
      client.setPrincipal(session.principal());
      client.setPasswordId(session.passwordId());
      admission.liftPreAuthLimits();
      client.setClientId(clientId);
    }

    @Override
    public void onFailed(Optional<String> user, String clientId) {
      String principal = user.map(it -> "User:" + it).orElse("");
      inbound.sink().ifPresent(sink -> sink.onFailedLogin(client.source(principal, clientId)));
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

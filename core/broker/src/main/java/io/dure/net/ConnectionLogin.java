package io.dure.net;

import io.dure.net.login.IncomingLogin;
import io.dure.net.login.LoginStep;
import io.dure.net.login.Logins;
import io.dure.net.login.OutgoingLogin;
import io.dure.net.login.Session;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the client of a connection before its first request, and re-authenticates it before
 * its session expires. Failure responses are delayed to slow down clients that retry immediately.
 * Confined to the connection's event loop.
 *
 * <p>TLS handshakes and SASL tokens are computed on dedicated threads, because they take
 * milliseconds.
 */
final class ConnectionLogin {
  private static final Logger log = LoggerFactory.getLogger(ConnectionLogin.class);

  /** The operations on the connection that authentication requires. */
  interface Host {
    /**
     * Returns whether the peer's certificate identifies it as a broker, so that SASL authentication
     * is not required.
     */
    boolean isCertifiedBroker();

    void onAuthenticated(Session session, String clientId);

    /**
     * @param user empty unless the client has named an existing user
     */
    void onFailed(Optional<String> user, String clientId);

    /** Releases the memory of a frame that was passed to {@link #tryHandle}. */
    void free(ByteBuffer frame);

    /** Resumes the delivery of frames. */
    void resume();

    void close(String reason);
  }

  /** The maximum number of frames in one authentication; clients need about four. */
  private static final int MAX_FRAMES = 20;

  /**
   * The minimum interval between re-authentications. As in Kafka, a client that re-authenticates
   * more often is rejected.
   */
  private static final long MIN_REAUTH_INTERVAL_MS = 1_000;

  private final Logins logins;
  private final InboundConnections inbound;
  private final SocketLoop sockets;
  private final SendQueue responses;
  private final InetAddress remote;
  private final Host host;

  /** Empty if no authentication is in progress. */
  private Optional<IncomingLogin> login;

  private Optional<Session> session = Optional.empty();
  private int frames;

  /** The time at which the last frame was handled or the connection was accepted. */
  private long lastFrameMs;

  private long lastBeganMs;

  /** Whether a password is being verified or a failure response is being delayed. */
  private boolean busy;

  private boolean closed;

  ConnectionLogin(
      Logins logins,
      InboundConnections inbound,
      SocketLoop sockets,
      SendQueue responses,
      InetAddress remote,
      Host host) {
    this.logins = logins;
    this.inbound = inbound;
    this.sockets = sockets;
    this.responses = responses;
    this.remote = remote;
    this.host = host;
    this.login = Optional.of(logins.begin());
    this.lastFrameMs = inbound.nowMs();
    this.lastBeganMs = lastFrameMs - MIN_REAUTH_INTERVAL_MS;
  }

  /**
   * Returns the authenticated session, or empty before authentication and for brokers that do not
   * need it.
   */
  Optional<Session> session() {
    return session;
  }

  /** Returns true while no further frame may be delivered. */
  boolean isBusy() {
    return busy;
  }

  /** Returns whether the connection's initial authentication is in progress. */
  boolean isFirst() {
    return login.isPresent() && session.isEmpty();
  }

  /**
   * Returns whether this is a client's first frame. It must wait until this broker accepts
   * requests, because not all users may be known before then. Brokers need each other to reach that
   * state, so they authenticate earlier.
   */
  boolean isFirstClientFrame(ByteBuffer frame) {
    return isFirst()
        && frames == 0
        && !isInterBrokerApi(api(frame))
        && !OutgoingLogin.isFromBroker(frame);
  }

  private static int api(ByteBuffer frame) {
    return frame.remaining() < Short.BYTES ? -1 : frame.getShort(frame.position());
  }

  /**
   * Handles and frees a frame that is part of authentication. Returns false and leaves the frame
   * untouched if it is a regular request or a broker's hello, which is checked separately.
   */
  boolean tryHandle(ByteBuffer frame) {
    if (login.isEmpty() && !tryReauthenticate(frame)) {
      if (closed) {
        host.free(frame);
      }
      return closed;
    }
    if (isFirst() && frames == 0) {
      if (isInterBrokerApi(api(frame))) {
        return false;
      }
      if (maySkipAuthentication(api(frame))) {
        login = Optional.empty();
        return false;
      }
    }
    frames++;
    lastFrameMs = inbound.nowMs();
    if (frames > MAX_FRAMES) {
      host.free(frame);
      hangUp("too many requests during authentication");
      return true;
    }
    LoginStep step = login.orElseThrow().onFrame(frame);
    switch (step) {
      case LoginStep.Dispatch _ -> {
        return false;
      }
      case LoginStep.Compute computation -> {
        busy = true;
        logins.compute(computation, next -> sockets.loop().execute(() -> onComputed(next, frame)));
      }
      case LoginStep.Outcome outcome -> {
        host.free(frame);
        apply(outcome);
      }
    }
    return true;
  }

  /**
   * Starts re-authentication if the frame requests it, and returns whether it did. Closes the
   * connection if the session has expired.
   */
  private boolean tryReauthenticate(ByteBuffer frame) {
    if (session.isEmpty() || session.get().expiresMs().isEmpty()) {
      return false;
    }
    long nowMs = inbound.nowMs();
    if (api(frame) == ApiKeys.SASL_HANDSHAKE.id && nowMs - lastBeganMs >= MIN_REAUTH_INTERVAL_MS) {
      lastBeganMs = nowMs;
      login = Optional.of(logins.renew(session.get()));
      frames = 0;
      return true;
    }
    if (nowMs > session.get().expiresMs().getAsLong()) {
      host.close("the session expired and the client did not re-authenticate");
    }
    return false;
  }

  /** Returns whether the API is used only by brokers and has its own authorization check. */
  private static boolean isInterBrokerApi(int api) {
    return api == PeerHello.API_KEY || api == JoinRequest.API_KEY;
  }

  private boolean maySkipAuthentication(int api) {
    return api != ApiKeys.SASL_HANDSHAKE.id
        && api != ApiKeys.API_VERSIONS.id
        && host.isCertifiedBroker();
  }

  private void apply(LoginStep.Outcome outcome) {
    switch (outcome) {
      case LoginStep.Respond(var response) -> responses.add(response);
      case LoginStep.Complete(Session fresh, var response) -> {
        responses.add(response);
        session = Optional.of(fresh);
        host.onAuthenticated(fresh, login.orElseThrow().clientId());
        login = Optional.empty();
      }
      case LoginStep.Fail(var response, String reason) -> {
        busy = true;
        login.ifPresent(it -> host.onFailed(it.existingUser(), it.clientId()));
        inbound.failedLogins().failedLogin(remote, reason);
        long delayMs = lastFrameMs + logins.settings().failureDelayMs() - inbound.nowMs();
        sockets
            .loop()
            .schedule(
                Math.max(0, delayMs),
                () -> {
                  response.ifPresent(responses::add);
                  responses.closeWhenSent("");
                });
      }
      case LoginStep.Disconnect(String reason) -> hangUp(reason);
    }
  }

  /** Applies the result of a token evaluation and frees the frame that contained the token. */
  private void onComputed(LoginStep.Outcome next, ByteBuffer frame) {
    host.free(frame);
    if (closed) {
      return;
    }
    busy = false;
    apply(next);
    host.resume();
  }

  private void hangUp(String reason) {
    inbound.failedLogins().failedLogin(remote, reason);
    host.close("");
  }

  /** Closes the connection if authentication has stalled. */
  void check() {
    if (login.isPresent() && !busy && inbound.nowMs() - lastFrameMs > NetSettings.LOGIN_MS) {
      log.debug("authentication of {} timed out", remote);
      host.close("");
    }
  }

  /** Called when the connection is closed. */
  void close() {
    closed = true;
  }
}

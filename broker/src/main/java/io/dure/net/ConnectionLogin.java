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
 * Has the client of one connection log in before its first request, and again before its session
 * ends. A failure is answered late, so that clients which try again at once do not do so too often.
 * Confined to the connection's event loop.
 */
final class ConnectionLogin {
  private static final Logger log = LoggerFactory.getLogger(ConnectionLogin.class);

  /** The connection, as far as a login concerns it. */
  interface Host {
    /** Whether the other end needs no login, as its certificate makes it a broker. */
    boolean isCertifiedBroker();

    void onLoggedIn(Session session);

    /** Gives back the memory of a frame that was passed to {@link #takes}. */
    void free(ByteBuffer frame);

    /** Frames may be delivered again. */
    void resume();

    void close(String reason);
  }

  /** Limit of the frames of one login; clients need about four. */
  private static final int MAX_FRAMES = 20;

  /** A client that logs in again more often is refused, as in Kafka. */
  private static final long RENEW_EVERY_MS = 1_000;

  private final Logins logins;
  private final InboundConnections inbound;
  private final SocketLoop sockets;
  private final SendQueue answers;
  private final InetAddress remote;
  private final Host host;

  /** Empty while no login is under way. */
  private Optional<IncomingLogin> login;

  private Optional<Session> session = Optional.empty();
  private int frames;

  /** When the last frame was handled, or the connection was accepted. */
  private long lastFrameMs;

  private long lastBeganMs;

  /** A password is being checked, or the answer to a failed login is delayed. */
  private boolean busy;

  private boolean closed;

  ConnectionLogin(
      Logins logins,
      InboundConnections inbound,
      SocketLoop sockets,
      SendQueue answers,
      InetAddress remote,
      Host host) {
    this.logins = logins;
    this.inbound = inbound;
    this.sockets = sockets;
    this.answers = answers;
    this.remote = remote;
    this.host = host;
    this.login = Optional.of(logins.begin());
    this.lastFrameMs = inbound.nowMs();
    this.lastBeganMs = lastFrameMs - RENEW_EVERY_MS;
  }

  /** Who has logged in; empty before that, and for brokers that need no login. */
  Optional<Session> session() {
    return session;
  }

  /** True while no further frame may be delivered. */
  boolean isBusy() {
    return busy;
  }

  /** Whether the login under way is the first one of the connection. */
  boolean isFirst() {
    return login.isPresent() && session.isEmpty();
  }

  /**
   * Whether this is the first frame of a client. It has to wait until this broker takes requests,
   * as not all users may be known before that. Brokers need each other to come so far, so they log
   * in earlier.
   */
  boolean isBegunByClient(ByteBuffer frame) {
    return isFirst() && frames == 0 && !isOfNode(api(frame)) && !OutgoingLogin.isOfBroker(frame);
  }

  private static int api(ByteBuffer frame) {
    return frame.remaining() < Short.BYTES ? -1 : frame.getShort(frame.position());
  }

  /**
   * Handles a frame that belongs to a login, and frees it. Returns false, and does nothing with the
   * frame, if it is a request to be served or a broker's hello, which is checked on its own.
   */
  boolean takes(ByteBuffer frame) {
    if (login.isEmpty() && !renewsSession(frame)) {
      if (closed) {
        host.free(frame);
      }
      return closed;
    }
    if (isFirst() && frames == 0) {
      if (isOfNode(api(frame))) {
        return false;
      }
      if (needsNone(api(frame))) {
        login = Optional.empty();
        return false;
      }
    }
    frames++;
    lastFrameMs = inbound.nowMs();
    if (frames > MAX_FRAMES) {
      host.free(frame);
      hangUp("its login has no end");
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
        carryOut(outcome);
      }
    }
    return true;
  }

  /** Returns whether a client logs in again; closes the connection if its session is over. */
  private boolean renewsSession(ByteBuffer frame) {
    if (session.isEmpty() || session.get().endsMs().isEmpty()) {
      return false;
    }
    long nowMs = inbound.nowMs();
    if (api(frame) == ApiKeys.SASL_HANDSHAKE.id && nowMs - lastBeganMs >= RENEW_EVERY_MS) {
      lastBeganMs = nowMs;
      login = Optional.of(logins.renew(session.get()));
      frames = 0;
      return true;
    }
    if (nowMs > session.get().endsMs().getAsLong()) {
      host.close("its session has ended, and it has not logged in again");
    }
    return false;
  }

  /** Whether it is a request that only nodes make, and that shows by itself whether they may. */
  private static boolean isOfNode(int api) {
    return api == PeerHello.API_KEY || api == JoinRequest.API_KEY;
  }

  private boolean needsNone(int api) {
    return api != ApiKeys.SASL_HANDSHAKE.id
        && api != ApiKeys.API_VERSIONS.id
        && host.isCertifiedBroker();
  }

  private void carryOut(LoginStep.Outcome outcome) {
    switch (outcome) {
      case LoginStep.Answer(var answer) -> answers.add(answer);
      case LoginStep.Complete(Session fresh, var answer) -> {
        answers.add(answer);
        session = Optional.of(fresh);
        login = Optional.empty();
        host.onLoggedIn(fresh);
      }
      case LoginStep.Fail(var answer, String reason) -> {
        busy = true;
        inbound.failedLogins().failedLogin(remote, reason);
        long delayMs = lastFrameMs + logins.settings().failureDelayMs() - inbound.nowMs();
        sockets
            .loop()
            .schedule(
                Math.max(0, delayMs),
                () -> {
                  answer.ifPresent(answers::add);
                  answers.closeWhenSent("");
                });
      }
      case LoginStep.HangUp(String reason) -> hangUp(reason);
    }
  }

  /** The token was in this frame, which has used memory until now. */
  private void onComputed(LoginStep.Outcome next, ByteBuffer frame) {
    host.free(frame);
    if (closed) {
      return;
    }
    busy = false;
    carryOut(next);
    host.resume();
  }

  private void hangUp(String reason) {
    inbound.failedLogins().failedLogin(remote, reason);
    host.close("");
  }

  /** Closes the connection if its client does not go on with the login. */
  void check() {
    if (login.isPresent() && !busy && inbound.nowMs() - lastFrameMs > NetSettings.LOGIN_MS) {
      log.debug("{} does not go on with its login", remote);
      host.close("");
    }
  }

  /** The connection is closed. */
  void close() {
    closed = true;
  }
}

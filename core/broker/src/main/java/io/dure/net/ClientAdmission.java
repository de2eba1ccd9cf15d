package io.dure.net;

import io.dure.wire.RequestSink;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies the limits before authentication, and the connection limits and rates, to a client's
 * first request, and holds requests until the broker accepts them. The accept itself is not
 * delayed, because the connection may be from a broker. Confined to the connection's event loop.
 */
final class ClientAdmission {
  private final Accepted accepted;
  private final InetAddress address;
  private final InboundFrames frames;
  private final Runnable closeConnection;

  /**
   * Delivers the frame that is held until this broker accepts requests. May be called on any
   * thread.
   */
  private final Runnable whenOpen = this::onOpen;

  /**
   * Whether the pre-authentication limits apply: a smaller frame size and a separate memory pool.
   */
  private boolean limited;

  /** Whether the connection has been counted against the connection rates. */
  private boolean counted;

  ClientAdmission(
      Accepted accepted, InetAddress address, InboundFrames frames, Runnable closeConnection) {
    this.accepted = accepted;
    this.address = address;
    this.frames = frames;
    this.limited = accepted.security().logins().isPresent();
    this.closeConnection = closeConnection;
  }

  /** Returns the limits for the first frames of a connection. */
  static FrameLimits firstLimits(Accepted accepted) {
    InboundConnections inbound = accepted.inbound();
    return accepted
        .security()
        .logins()
        .map(logins -> new FrameLimits(logins.settings().maxFrameBytes(), inbound.loginMemory()))
        .orElseGet(() -> defaultLimits(inbound));
  }

  private static FrameLimits defaultLimits(InboundConnections inbound) {
    return new FrameLimits(inbound.settings().maxFrameBytes(), inbound.memory());
  }

  boolean hasPreAuthLimits() {
    return limited;
  }

  /**
   * Moves a pre-authentication request to the regular request memory pool, to which its memory will
   * be released.
   */
  void countAsRequest(ByteBuffer frame) {
    if (limited) {
      frames.moveTo(accepted.inbound().memory(), frame);
    }
  }

  void liftPreAuthLimits() {
    if (limited) {
      limited = false;
      frames.limit(defaultLimits(accepted.inbound()));
    }
  }

  /** Returns whether the connection exceeds a limit, unless it turns out to be from a broker. */
  boolean isExcess() {
    return accepted.slot().excess().isPresent();
  }

  /** Exempts the connection of a broker from the limits. */
  void exempt(boolean forReplication) {
    accepted.slot().exempt(forReplication);
  }

  /** Returns false if the frame is now held, or was freed because the connection is closed. */
  boolean tryAdmit(ByteBuffer frame, Optional<RequestSink> sink) {
    if (isExcess() || (!counted && accepted.sockets().rejectsNewClients())) {
      frames.free(frame);
      closeConnection.run();
    } else if (sink.isEmpty()) {
      frames.hold(frame);
      accepted.inbound().whenOpen(whenOpen);
    } else if (throttle(sink.get())) {
      frames.hold(frame);
    } else {
      return true;
    }
    return false;
  }

  /**
   * Delays the first request of a client that exceeds a connection rate, or closes the connection
   * if the delay is too long. Returns true in both cases.
   */
  private boolean throttle(RequestSink sink) {
    if (counted) {
      return false;
    }
    counted = true;
    SocketLoop sockets = accepted.sockets();
    OptionalLong delayMs = accepted.inbound().delayMs(sockets, address, accepted.rates());
    if (delayMs.isEmpty()) {
      sockets.loop().execute(closeConnection); // after the caller has held the frame
      return true;
    }
    long waitMs = Math.max(delayMs.getAsLong(), sink.connectionWaitMs(address));
    if (waitMs > 0) {
      sockets.loop().schedule(waitMs, frames::release);
    }
    return waitMs > 0;
  }

  private void onOpen() {
    accepted.sockets().loop().execute(frames::release);
  }

  /** Releases the connection's slot, and reports a client that exceeded a limit. */
  void close(boolean isClient) {
    InboundConnections inbound = accepted.inbound();
    accepted
        .slot()
        .excess()
        .filter(_ -> isClient)
        .ifPresent(excess -> inbound.onExcess(accepted.sockets(), address, excess));
    accepted.slot().release();
    inbound.cancelWhenOpen(whenOpen);
  }
}

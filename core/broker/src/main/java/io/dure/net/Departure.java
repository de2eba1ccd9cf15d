package io.dure.net;

import io.dure.wire.RequestFrame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;

/**
 * Ends the connection of a producer without idempotence when the broker stops or is drained. If the
 * broker simply closed it, the producer would repeat the batches whose responses it has missed, and
 * would lose those that it has written with acks=0.
 *
 * <p>The broker asks the client for a pause, and closes only its own direction, between two
 * requests if possible. Most clients then disconnect and refresh their metadata. Until they do, the
 * broker processes the requests that need no response, and discards the others, which can therefore
 * be repeated safely. Confined to the connection's event loop.
 *
 * <p>A connection with {@code acks=0} always ends with a reset, so that the client's next write
 * fails and is retried.
 */
final class Departure {
  /** How long a stopping broker waits for a pause between requests, and for the client to close. */
  static final long PATIENCE_MS = 1_000;

  /** How long a drained broker waits for the pause. Under overload, responses take seconds. */
  static final long DRAIN_PATIENCE_MS = 10_000;

  /** A client that has just received a response may be about to send its next request. */
  private static final long PAUSE_MS = 2;

  /**
   * The throttle time that asks for the pause. The Java client would retry several discarded
   * requests in reverse order.
   */
  private static final int THROTTLE_MS = 500;

  /** The seconds after which a producer has moved on. kafka-go refreshes its metadata every 6 s. */
  private static final int SILENT_CHECKS = 7;

  private enum State {
    /** The client has sent no batch without a producer ID, or the connection is closed. */
    UNAFFECTED,
    WRITING,
    AWAITING_PAUSE,
    /** The requests in flight are the last that get responses. */
    FINISHING,
    HALF_CLOSED
  }

  private final SocketChannel socket;
  private final DependentProducers producers;
  private State state = State.UNAFFECTED;
  private long sinceMs;
  private int checksWithoutWrite;
  private boolean hasUnacknowledgedWrites;

  Departure(SocketChannel socket, DependentProducers producers) {
    this.socket = socket;
    this.producers = producers;
  }

  /** See {@link io.dure.wire.ConnectionSignals#onUnsequencedWrite}. */
  void onUnsequencedWrite(boolean isAcknowledged) {
    checksWithoutWrite = 0;
    if (!socket.isOpen()) {
      return;
    }
    if (state == State.UNAFFECTED) {
      state = State.WRITING;
      producers.onArrived();
    }
    if (!isAcknowledged && !hasUnacknowledgedWrites) {
      hasUnacknowledgedWrites = true;
      // The connection then ends with a reset, even in a crash. After an ordinary close, the next
      // write of a client that never reads would succeed, and its records would be lost.
      try {
        socket.setOption(StandardSocketOptions.SO_LINGER, 0);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Returns whether the client has sent a batch without a producer ID. */
  boolean isAffected() {
    return state != State.UNAFFECTED;
  }

  boolean hasBegun() {
    return state != State.UNAFFECTED && state != State.WRITING;
  }

  /** Returns whether the broker has yet to close its direction. */
  boolean needsAdvance() {
    return state == State.AWAITING_PAUSE || state == State.FINISHING;
  }

  /** See {@link io.dure.wire.ConnectionSignals#requestedPauseMs}. */
  int requestedPauseMs() {
    return needsAdvance() ? THROTTLE_MS : 0;
  }

  /** Called once per second. Returns whether the client is a producer that has stopped writing. */
  boolean checkSilence() {
    checksWithoutWrite = Math.min(checksWithoutWrite + 1, SILENT_CHECKS + 1);
    return isAffected() && checksWithoutWrite > SILENT_CHECKS;
  }

  boolean discards(RequestFrame request) {
    return (state == State.FINISHING || state == State.HALF_CLOSED)
        && !(request instanceof RequestFrame.Decoded decoded && decoded.isUnacknowledged());
  }

  /**
   * Begins the departure, or takes its next step.
   *
   * @param owesResponse whether a response has yet to be completed or written
   * @param idleMs the time since the last traffic
   * @param patienceMs how long to wait for a pause
   */
  void advance(boolean owesResponse, long idleMs, long patienceMs, long nowMs) throws IOException {
    if (state == State.WRITING) {
      enter(State.AWAITING_PAUSE, nowMs);
    }
    if (state == State.AWAITING_PAUSE
        && ((!owesResponse && idleMs >= PAUSE_MS) || nowMs - sinceMs >= patienceMs)) {
      enter(State.FINISHING, nowMs);
    }
    if (state == State.FINISHING && !owesResponse) {
      socket.shutdownOutput();
      enter(State.HALF_CLOSED, nowMs);
    }
  }

  private void enter(State next, long nowMs) {
    state = next;
    sinceMs = nowMs;
  }

  /** Returns whether closing the connection now could lose or repeat records. */
  boolean isPending(long nowMs) {
    return switch (state) {
      case UNAFFECTED -> false;
      case WRITING, AWAITING_PAUSE, FINISHING -> true;
      case HALF_CLOSED -> hasUnacknowledgedWrites || nowMs - sinceMs < PATIENCE_MS;
    };
  }

  void onClosed() {
    if (isAffected()) {
      state = State.UNAFFECTED;
      producers.onLeft();
    }
  }
}

package io.dure.net;

/**
 * The period during which a client connection accepts no further requests. Confined to the
 * connection's event loop.
 *
 * <p>With TLS, a paused connection may retain 64 KB from its last read.
 */
final class ConnectionPause {
  /**
   * The maximum timer delay. Timers cannot be canceled, so a long pause is split up to avoid
   * keeping a closed connection in memory.
   */
  private static final long MAX_TIMER_MS = 1_000;

  private final SocketLoop sockets;
  private final InboundConnections inbound;
  private final Runnable onEnd;
  private boolean on;
  private boolean closed;

  /** The monotonic end time; valid while {@link #on} is true. */
  private long untilMs;

  ConnectionPause(SocketLoop sockets, InboundConnections inbound, Runnable onEnd) {
    this.sockets = sockets;
    this.inbound = inbound;
    this.onEnd = onEnd;
  }

  boolean isActive() {
    return on;
  }

  /** Extends the pause to at least {@code ms} from now. Returns the time added, in milliseconds. */
  long extend(long ms) {
    long nowMs = inbound.nowMs();
    long beforeMs = on ? Math.max(0, untilMs - nowMs) : 0;
    if (ms <= beforeMs || closed) {
      return 0;
    }
    untilMs = nowMs + ms;
    if (!on) {
      on = true;
      proceed();
    }
    return ms - beforeMs;
  }

  private void proceed() {
    long leftMs = untilMs - inbound.nowMs();
    if (closed) {
      return;
    }
    if (leftMs > 0) {
      sockets.loop().schedule(Math.min(leftMs, MAX_TIMER_MS), this::proceed);
    } else {
      on = false;
      onEnd.run();
    }
  }

  void close() {
    closed = true;
  }
}

package io.dure.net;

/**
 * The time for which a client connection takes no further request. Confined to the connection's
 * event loop.
 */
final class ConnectionPause {
  /**
   * A timer cannot be cancelled, and a pause may be long; so no timer keeps a closed connection in
   * memory for long.
   */
  private static final long LONGEST_TIMER_MS = 1_000;

  private final SocketLoop sockets;
  private final InboundConnections inbound;
  private final Runnable whenOver;
  private boolean on;
  private boolean closed;

  /** Monotonic; valid while {@link #on}. */
  private long untilMs;

  ConnectionPause(SocketLoop sockets, InboundConnections inbound, Runnable whenOver) {
    this.sockets = sockets;
    this.inbound = inbound;
    this.whenOver = whenOver;
  }

  boolean isOn() {
    return on;
  }

  /** Lasts for {@code ms} at least. Returns by how much that is longer than before. */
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
      sockets.loop().schedule(Math.min(leftMs, LONGEST_TIMER_MS), this::proceed);
    } else {
      on = false;
      whenOver.run();
    }
  }

  void close() {
    closed = true;
  }
}

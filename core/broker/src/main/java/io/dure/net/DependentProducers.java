package io.dure.net;

import io.dure.base.Clock;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the connections of producers without idempotence. A former leader forwards their batches,
 * so they keep using it, and would lose or repeat records if its machine were switched off.
 * Thread-safe.
 *
 * <p>A drained broker that leads no partition ends these connections. It begins a {@link Departure}
 * for the clients that survive one unharmed. Other libraries may fail or reorder a request when the
 * connection closes, so it waits until they have refreshed their metadata and stopped writing.
 */
public final class DependentProducers {
  /** A client whose metadata is stale connects again within this time. */
  private static final long RECONNECT_MS = 2_000;

  private final Clock clock;
  private final AtomicInteger connections = new AtomicInteger();
  private volatile long mayReturnUntilMs = Long.MIN_VALUE;
  private volatile boolean mustLeave;

  DependentProducers(Clock clock) {
    this.clock = clock;
  }

  /** Sets whether the broker is drained, and leads no partition. */
  public void setMustLeave(boolean now) {
    mustLeave = now;
  }

  boolean mustLeave() {
    return mustLeave;
  }

  void onArrived() {
    connections.incrementAndGet();
  }

  void onLeft() {
    mayReturnUntilMs = clock.nowMs() + RECONNECT_MS;
    connections.decrementAndGet();
  }

  /** Returns the number of connections, which is at least 1 while a client may still return. */
  public int count() {
    int open = connections.get();
    return open == 0 && clock.nowMs() < mayReturnUntilMs ? 1 : open;
  }
}

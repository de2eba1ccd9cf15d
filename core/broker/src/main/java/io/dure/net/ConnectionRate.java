package io.dure.net;

import io.dure.base.TokenBucket;
import java.util.List;

/**
 * Spaces out the new client connections of a broker or a listener ({@code
 * max.connection.creation.rate}). After an idle period, the quota of all windows can be used at
 * once. As in Kafka, a rate of 0 admits one connection per window. Thread-safe.
 */
public final class ConnectionRate {
  /** The longest delay. Clients time out after about this long, so the connection is closed. */
  static final long MAX_WAIT_MS = 30_000;

  private final long windowMs;
  private final int windows;
  private int perSecond = Integer.MAX_VALUE;
  private TokenBucket bucket = TokenBucket.full(0);

  public ConnectionRate(int windows, int windowSeconds) {
    this.windows = windows;
    this.windowMs = windowSeconds * 1_000L;
  }

  /** Sets the rate. Connections that are already waiting keep their delay. */
  public synchronized void set(int connectionsPerSecond) {
    if (perSecond != connectionsPerSecond) {
      perSecond = connectionsPerSecond;
      bucket = TokenBucket.full(perSecond == 0 ? windowMs : windows * windowMs);
    }
  }

  synchronized int perSecond() {
    return perSecond;
  }

  /**
   * Counts a connection and returns its delay. A connection with a delay above {@link #MAX_WAIT_MS}
   * is not counted.
   */
  synchronized long acquire(long nowMs) {
    if (perSecond == Integer.MAX_VALUE) {
      return 0;
    }
    double rate = perSecond == 0 ? 1_000.0 / (double) windowMs : perSecond;
    TokenBucket next = bucket.take(1, rate, nowMs);
    long waitMs = next.waitMs(rate, nowMs);
    if (waitMs <= MAX_WAIT_MS) {
      bucket = next;
    }
    return waitMs;
  }

  /** The longest of the delays that several rates impose, and the rate that imposes it. */
  record Delay(long ms, int perSecond) {
    static Delay acquire(List<ConnectionRate> rates, long nowMs) {
      var longest = new Delay(0, Integer.MAX_VALUE);
      for (ConnectionRate rate : rates) {
        long ms = rate.acquire(nowMs);
        if (ms > longest.ms) {
          longest = new Delay(ms, rate.perSecond());
        }
      }
      return longest;
    }
  }
}

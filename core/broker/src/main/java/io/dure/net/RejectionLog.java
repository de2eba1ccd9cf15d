package io.dure.net;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why connections were rejected before their first request. Clients retry immediately and
 * indefinitely, so logging is rate-limited per address and the number of addresses is limited.
 * Thread-safe.
 */
public final class RejectionLog {
  private static final Logger log = LoggerFactory.getLogger(RejectionLog.class);
  private static final long INTERVAL_MS = 600_000;
  private static final int MAX_ADDRESSES = 100;

  private final Clock clock;
  private final Map<Object, Long> loggedMs = new LinkedHashMap<>();

  RejectionLog(Clock clock) {
    this.clock = clock;
  }

  /** Logs the reason, unless this address or too many other addresses were logged recently. */
  public void rejected(InetAddress source, String reason) {
    if (tryAcquire(source, clock.nowMs())) {
      log.warn("rejecting connections from {}: {}", source.getHostAddress(), reason);
    }
  }

  /**
   * Like {@link #rejected}, but rate-limited per address and reason, because clients at one address
   * may have different users.
   */
  void failedLogin(InetAddress source, String reason) {
    if (tryAcquire(List.of(source, reason), clock.nowMs())) {
      log.warn("rejecting a client at {}: {}", source.getHostAddress(), reason);
    }
  }

  /** Logs why a connection to another broker failed, with the same rate limit. */
  public void connectFailed(Endpoint to, String reason) {
    if (tryAcquire(to, clock.nowMs())) {
      log.warn("cannot connect to the broker at {}: {}", to, reason);
    }
  }

  /** Logs why a connection is closed for lack of memory, with the same rate limit for each kind. */
  void overloaded(InetAddress client, Overload kind, String detail) {
    if (tryAcquire(List.of(client, kind), clock.nowMs())) {
      log.warn(
          "closing a connection from {}: {}. {} (docs/reference/limits.md)",
          client.getHostAddress(),
          detail,
          kind.advice());
    }
  }

  /** Logs that a connection exceeds a limit, rate-limited per address and limit. */
  void overLimit(InetAddress client, ConnectionSlots.Excess excess) {
    if (tryAcquire(List.of(client, excess), clock.nowMs())) {
      log.warn(
          "rejecting new connections from {}: the limit of {} has been reached; increase {} to"
              + " accept more",
          client.getHostAddress(),
          excess.limit(),
          excess.setting());
    }
  }

  /** Logs that connections are being delayed, rate-limited across all addresses. */
  void delayed(int perSecond) {
    if (tryAcquire(perSecond, clock.nowMs())) {
      log.warn(
          "delaying new connections: the limit of {} per second has been reached; increase"
              + " max.connection.creation.rate to accept them faster",
          perSecond);
    }
  }

  private synchronized boolean tryAcquire(Object source, long nowMs) {
    loggedMs.values().removeIf(lastMs -> nowMs - lastMs >= INTERVAL_MS);
    return loggedMs.size() < MAX_ADDRESSES && loggedMs.putIfAbsent(source, nowMs) == null;
  }
}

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
 * Logs why connections were refused before their first request. Clients try again at once and for
 * ever, so each address is told once in a while, and few addresses in all. Safe for all threads.
 */
final class RefusalLog {
  private static final Logger log = LoggerFactory.getLogger(RefusalLog.class);
  private static final long EVERY_MS = 600_000;
  private static final int ADDRESSES = 100;

  private final Clock clock;
  private final Map<Object, Long> toldMs = new LinkedHashMap<>();

  RefusalLog(Clock clock) {
    this.clock = clock;
  }

  /** Logs the reason, unless this address or too many others were told of lately. */
  void refused(InetAddress who, String reason) {
    if (isDue(who, clock.nowMs())) {
      log.warn("refusing connections of {}: {}", who.getHostAddress(), reason);
    }
  }

  /** As {@link #refused}, but one address may have several reasons: its clients' users differ. */
  void failedLogin(InetAddress who, String reason) {
    if (isDue(List.of(who, reason), clock.nowMs())) {
      log.warn("refusing a client at {}: {}", who.getHostAddress(), reason);
    }
  }

  /** Logs why there is no connection to another broker, with the same bounds. */
  void noStream(Endpoint to, String reason) {
    if (isDue(to, clock.nowMs())) {
      log.warn("no connection to the broker at {}: {}", to, reason);
    }
  }

  /** Logs why a connection is closed for lack of memory, with the same bounds for each kind. */
  void overloaded(InetAddress client, Overload kind, String detail) {
    if (isDue(List.of(client, kind), clock.nowMs())) {
      log.warn(
          "closing a connection of {}: {}. {} (docs/sizing.md)",
          client.getHostAddress(),
          detail,
          kind.advice());
    }
  }

  /** Logs that the limit of connections is reached, once in a while for all addresses together. */
  void tooManyConnections(int limit) {
    if (isDue(limit, clock.nowMs())) {
      log.warn(
          "rejecting new connections: {} are open; raise max.connections to accept more", limit);
    }
  }

  private synchronized boolean isDue(Object who, long nowMs) {
    toldMs.values().removeIf(told -> nowMs - told >= EVERY_MS);
    return toldMs.size() < ADDRESSES && toldMs.putIfAbsent(who, nowMs) == null;
  }
}

package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Tracks the peers that reject this node's credentials during startup, and decides when to stop
 * waiting. A rejection counts until a connection to that address succeeds, because the peer may
 * have exited for the same reason. Holds one entry per dialed address. Not thread-safe.
 *
 * <p>If authentication or authorization keeps failing for 5 s, a founder exits when any other
 * founder rejects it. Any other starting node exits when most peers reject it and none accepts it;
 * a returning member needs at least two rejections. A running member never exits for this.
 * Unreachable addresses are retried indefinitely.
 */
final class StartRejections {
  /** A peer that is starting or stopping may reject connections briefly. */
  static final long GRACE_MS = 5_000;

  private static final int MIN_ATTEMPTS = 3;

  private record Rejection(String reason, long firstMs, int attempts) {}

  private final Map<Endpoint, Rejection> rejections = new LinkedHashMap<>();

  void onRejected(Endpoint address, String reason, long nowMs) {
    rejections.merge(
        address,
        new Rejection(reason, nowMs, 1),
        (earlier, _) -> new Rejection(reason, earlier.firstMs(), earlier.attempts() + 1));
  }

  void onAccepted(Endpoint address) {
    rejections.remove(address);
  }

  /** Throws with the reasons if at least {@code fatal} addresses persistently reject this node. */
  void check(int fatal, long nowMs) throws ConfigException {
    List<Map.Entry<Endpoint, Rejection>> lasting =
        rejections.entrySet().stream()
            .filter(each -> each.getValue().attempts() >= MIN_ATTEMPTS)
            .filter(each -> nowMs - each.getValue().firstMs() >= GRACE_MS)
            .toList();
    if (!lasting.isEmpty() && lasting.size() >= fatal) {
      throw new ConfigException(
          lasting.stream()
              .map(each ->
                  "cannot connect to the broker at %s: %s"
                      .formatted(each.getKey(), each.getValue().reason()))
              .collect(Collectors.joining("\n")));
    }
  }
}

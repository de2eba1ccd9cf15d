package io.dure.net;

import io.dure.base.NodeId;
import io.dure.wire.PeerHello;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections on which peers send their messages to this broker. Safe for all threads.
 *
 * <p>A peer that knows this broker by two addresses connects to both and keeps the connection that
 * it opened first. So a further connection of the same process replaces the earlier one only when a
 * message arrives on it.
 */
final class IncomingStreams {
  /**
   * @param before the earlier connection of the same process, until a message arrives on the newer
   *     one
   */
  private record Incoming(PeerHello hello, Connection newest, Optional<Connection> before) {}

  /** Ten heartbeats. */
  private static final long GONE_AFTER_MS = 2_000;

  private final Map<NodeId, Incoming> incoming = new ConcurrentHashMap<>();

  /**
   * Returns the hello of the process that is connected under a node id, unless it is silent. Peers
   * send heartbeats, and nothing ends the connection of a machine that has lost power.
   */
  Optional<PeerHello> owner(NodeId node) {
    return Optional.ofNullable(incoming.get(node))
        .filter(each -> each.newest().silentMs() < GONE_AFTER_MS)
        .map(Incoming::hello);
  }

  void welcomed(PeerHello hello, Connection connection) {
    incoming.compute(
        hello.node(),
        (node, now) -> {
          if (now == null) {
            return new Incoming(hello, connection, Optional.empty());
          }
          if (now.hello().process().equals(hello.process())) {
            // No message has come on the newest connection, so the earlier one stays.
            now.before().ifPresent(_ -> replaced(node, now.newest()));
            return new Incoming(
                hello, connection, now.before().or(() -> Optional.of(now.newest())));
          }
          replaced(node, now.newest());
          now.before().ifPresent(old -> replaced(node, old));
          return new Incoming(hello, connection, Optional.empty());
        });
  }

  void onMessage(NodeId node, Connection connection) {
    Incoming seen = incoming.get(node);
    if (seen == null || seen.newest() != connection || seen.before().isEmpty()) {
      return;
    }
    incoming.computeIfPresent(
        node,
        (_, now) -> {
          if (now.newest() != connection) {
            return now;
          }
          now.before().ifPresent(old -> replaced(node, old));
          return new Incoming(now.hello(), connection, Optional.empty());
        });
  }

  void closed(NodeId node, Connection connection) {
    incoming.computeIfPresent(
        node,
        (_, now) -> {
          if (now.newest() == connection) {
            return now.before()
                .map(old -> new Incoming(now.hello(), old, Optional.empty()))
                .orElse(null);
          }
          boolean wasBefore = now.before().filter(old -> old == connection).isPresent();
          return wasBefore ? new Incoming(now.hello(), now.newest(), Optional.empty()) : now;
        });
  }

  private static void replaced(NodeId node, Connection old) {
    old.sockets().loop().execute(() -> old.close("node " + node.value() + " has a new stream"));
  }
}

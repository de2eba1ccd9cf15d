package io.dure.net.peer;

import io.dure.base.NodeId;
import io.dure.net.Connection;
import io.dure.wire.PeerHello;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The control connections on which peers send messages to this broker. Thread-safe.
 *
 * <p>A peer that knows two addresses for this broker connects to both and keeps the connection that
 * it opened first. An additional connection from the same process therefore replaces the earlier
 * connection only when a message arrives on it.
 */
final class IncomingStreams {
  /**
   * @param before the earlier connection from the same process, kept until a message arrives on the
   *     newer connection
   */
  private record Incoming(PeerHello hello, Connection newest, Optional<Connection> before) {}

  /** Ten heartbeat intervals. */
  private static final long IDLE_TIMEOUT_MS = 2_000;

  private final Map<NodeId, Incoming> incoming = new ConcurrentHashMap<>();

  /**
   * Returns the hello of the process that is connected with a node ID, unless the connection is
   * idle. Peers send heartbeats, but the connection from a machine that has lost power is never
   * closed.
   */
  Optional<PeerHello> owner(NodeId node) {
    return Optional.ofNullable(incoming.get(node))
        .filter(each -> each.newest().idleMs() < IDLE_TIMEOUT_MS)
        .map(Incoming::hello);
  }

  /** Returns whether this process of the peer has a control connection. */
  boolean isConnected(PeerHello peer) {
    Incoming seen = incoming.get(peer.node());
    return seen != null && seen.hello().process().equals(peer.process());
  }

  void welcomed(PeerHello hello, Connection connection) {
    incoming.compute(
        hello.node(),
        (node, now) -> {
          if (now == null) {
            return new Incoming(hello, connection, Optional.empty());
          }
          if (now.hello().process().equals(hello.process())) {
            // No message has arrived on the newest connection, so keep the earlier connection.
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
    old.sockets()
        .loop()
        .execute(() -> old.close("broker " + node.value() + " opened a new connection"));
  }
}

package io.dure.net.peer;

import io.dure.base.NodeId;
import io.dure.net.Connection;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The control connections on which peers send messages to this broker. Thread-safe.
 *
 * <p>A hello does not replace an earlier connection of the same process, because the peer closes
 * the new one if it was looking for another broker. The first frame does.
 */
final class IncomingStreams {
  /**
   * @param connections the connections of this process, the oldest first
   */
  private record Incoming(PeerHello hello, List<Connection> connections) {
    /** The oldest connection is the one that has carried frames, if any has. */
    long idleMs() {
      return connections.getFirst().idleMs();
    }
  }

  /** Ten heartbeat intervals. */
  private static final long IDLE_TIMEOUT_MS = 2_000;

  private final Map<NodeId, Incoming> incoming = new ConcurrentHashMap<>();

  Set<NodeId> nodes() {
    return Set.copyOf(incoming.keySet());
  }

  /** Returns the hello of the process that has a control connection with this node ID. */
  Optional<PeerHello> process(NodeId node) {
    return Optional.ofNullable(incoming.get(node)).map(Incoming::hello);
  }

  /**
   * Like {@link #process}, but empty if the connection is idle. Peers send heartbeats, but a
   * machine that has lost power does not close its connections.
   */
  Optional<PeerHello> owner(NodeId node) {
    return idleMs(node).filter(ms -> ms < IDLE_TIMEOUT_MS).flatMap(_ -> process(node));
  }

  /** Returns the time since the last data from the peer, or empty if it has no connection. */
  Optional<Long> idleMs(NodeId node) {
    return Optional.ofNullable(incoming.get(node)).map(Incoming::idleMs);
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
          List<Connection> earlier = now == null ? List.of() : now.connections();
          if (now != null && !now.hello().process().equals(hello.process())) {
            close(node, earlier);
            earlier = List.of();
          }
          return new Incoming(
              hello, Stream.concat(earlier.stream(), Stream.of(connection)).toList());
        });
  }

  /** Closes the peer's earlier connections, so that their messages cannot arrive much later. */
  void onFrame(NodeId node, Connection connection) {
    Incoming seen = incoming.get(node);
    if (seen == null || seen.connections().indexOf(connection) <= 0) {
      return;
    }
    incoming.computeIfPresent(
        node,
        (_, now) -> {
          List<Connection> all = now.connections();
          int index = Math.max(0, all.indexOf(connection));
          close(node, all.subList(0, index));
          return new Incoming(now.hello(), List.copyOf(all.subList(index, all.size())));
        });
  }

  /** Forgets a connection, and returns whether the peer has no control connection left. */
  boolean closed(NodeId node, Connection connection) {
    Incoming left =
        incoming.computeIfPresent(
            node,
            (_, now) -> {
              List<Connection> others =
                  now.connections().stream().filter(each -> !each.equals(connection)).toList();
              return others.isEmpty() ? null : new Incoming(now.hello(), others);
            });
    return left == null;
  }

  private static void close(NodeId node, List<Connection> replaced) {
    for (Connection old : replaced) {
      old.sockets()
          .loop()
          .execute(() -> old.close("broker " + node.value() + " opened a new connection"));
    }
  }
}

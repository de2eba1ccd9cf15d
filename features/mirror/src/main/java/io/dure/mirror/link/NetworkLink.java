package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.model.MirrorSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A link with one {@link SourceConnection} for each channel of each broker. A connection is created
 * by a request, and removed when it has been idle for some time. An unused link has no threads.
 */
final class NetworkLink implements SourceLink {
  private static final String CLOSED = "the connection to the source was closed by this broker";
  private static final int MAX_CONNECTIONS = 2_048;
  private static final long ORIGIN_NS = System.nanoTime();

  private record Route(Endpoint broker, Channel channel) {}

  private final Optional<String> rejection;
  private final SourceConnection.Shared shared;

  // Guarded by this. No connection's lock is acquired while this one is held.
  private final Map<Route, SourceConnection> connections = new HashMap<>();
  private boolean closed;

  NetworkLink(MirrorSource source, Optional<String> clusterId, ReceiveMemory memory) {
    var timer =
        new ScheduledThreadPoolExecutor(1, Thread.ofVirtual().name("mirror-timer").factory());
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(1, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    this.rejection = SourceSettings.rejection(source);
    this.shared = new SourceConnection.Shared(timer, new SourceSecurity(source), clusterId, memory);
  }

  @Override
  public void send(
      Endpoint broker,
      Channel channel,
      Call call,
      Executor caller,
      Consumer<SourceResult<Response>> done) {
    var pending = new PendingCall(broker, call, caller, done);
    if (rejection.isPresent()) {
      pending.complete(new SourceResult.Failed<>(rejection.get()));
      return;
    }
    var route = new Route(broker, channel);
    SourceConnection connection = connectionOrFail(route, pending);
    while (connection != null && !connection.add(pending)) {
      remove(route, connection);
      connection = connectionOrFail(route, pending);
    }
  }

  /** Returns the connection of a route, or fails the request if there can be none. */
  private synchronized @Nullable SourceConnection connectionOrFail(
      Route route, PendingCall pending) {
    if (closed) {
      pending.complete(new SourceResult.Failed<>(CLOSED));
      return null;
    }
    if (connections.size() >= MAX_CONNECTIONS && !connections.containsKey(route)) {
      pending.fail("this broker has too many connections to the source");
      return null;
    }
    return connections.computeIfAbsent(
        route, _ -> SourceConnection.start(route.broker(), shared, it -> remove(route, it)));
  }

  private synchronized void remove(Route route, SourceConnection connection) {
    connections.remove(route, connection);
  }

  @Override
  public int maxResponseBytes() {
    return shared.memory().maxResponseBytes();
  }

  @Override
  public void close() {
    List<SourceConnection> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(connections.values());
    }
    open.forEach(it -> it.close(CLOSED));
  }

  /** Returns monotonic milliseconds, which are never negative. */
  static long nowMs() {
    return (System.nanoTime() - ORIGIN_NS) / 1_000_000;
  }
}

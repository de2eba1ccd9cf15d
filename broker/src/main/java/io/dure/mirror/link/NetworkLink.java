package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.model.MirrorSource;
import io.dure.text.ErrorText;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A link whose connections are served by one daemon thread. The thread starts with a request and
 * ends when the last connection has been idle for some time. Name lookups and token requests block,
 * so they run on short-lived threads of their own.
 */
final class NetworkLink implements SourceLink {
  private static final String CLOSED = "the connection to the source was closed by this broker";
  private static final int MAX_CONNECTIONS = 2_048;
  private static final int MAX_SUBMITTED = 65_536;
  private static final int LOOKUP_THREADS = 8;
  private static final long ORIGIN_NS = System.nanoTime();

  private record Route(Endpoint broker, Channel channel) {}

  private final Optional<String> rejection;
  private final SourceSecurity security;
  private final Optional<String> clusterId;
  private final ReceiveMemory memory;

  // Guarded by this.
  private final List<PendingCall> submitted = new ArrayList<>();
  private @Nullable Selector running;
  private boolean closed;

  NetworkLink(MirrorSource source, Optional<String> clusterId, ReceiveMemory memory) {
    this.rejection = SourceSettings.rejection(source);
    this.security = new SourceSecurity(source);
    this.clusterId = clusterId;
    this.memory = memory;
  }

  @Override
  public void send(
      Endpoint broker,
      Channel channel,
      Call call,
      Executor caller,
      Consumer<SourceResult<Response>> done) {
    var pending = new PendingCall(broker, channel, call, nowMs() + call.timeoutMs(), caller, done);
    rejection
        .or(() -> submit(pending))
        .ifPresent(reason -> pending.complete(new SourceResult.Failed<>(reason)));
  }

  /** Passes a request to the thread, or returns the reason for which that is impossible. */
  private synchronized Optional<String> submit(PendingCall pending) {
    if (closed) {
      return Optional.of(CLOSED);
    }
    if (submitted.size() >= MAX_SUBMITTED) {
      return Optional.of("too many requests are waiting for the source");
    }
    if (running == null) {
      try {
        Selector selector = Selector.open();
        Thread.ofPlatform().daemon().name("mirror-source").start(() -> serve(selector));
        running = selector;
      } catch (IOException e) {
        return Optional.of("cannot connect to the source: " + ErrorText.of(e));
      }
    }
    submitted.add(pending);
    running.wakeup();
    return Optional.empty();
  }

  @Override
  public int maxResponseBytes() {
    return memory.maxResponseBytes();
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (running != null) {
      running.wakeup();
    }
  }

  private void serve(Selector selector) {
    var lookups =
        new ThreadPoolExecutor(
            LOOKUP_THREADS,
            LOOKUP_THREADS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_CONNECTIONS),
            Thread.ofPlatform().daemon().name("mirror-lookup").factory());
    lookups.allowCoreThreadTimeOut(true);
    var context = new BrokerConnection.Shared(selector, lookups, security, clusterId, memory);
    var connections = new LinkedHashMap<Route, BrokerConnection>();
    String reason = CLOSED;
    try {
      while (turn(context, connections)) {}
    } catch (IOException e) {
      reason = ErrorText.of(e);
    } finally {
      for (PendingCall pending : detach(selector)) {
        pending.fail(reason);
      }
      for (BrokerConnection connection : connections.values()) {
        connection.close(reason);
      }
      lookups.shutdownNow();
      FramedSocket.closeQuietly(selector);
    }
  }

  /** Returns false once the thread is no longer needed. */
  private boolean turn(BrokerConnection.Shared context, Map<Route, BrokerConnection> connections)
      throws IOException {
    List<PendingCall> taken;
    synchronized (this) {
      if (closed) {
        return false;
      }
      if (submitted.isEmpty() && connections.isEmpty()) {
        running = null;
        return false;
      }
      taken = List.copyOf(submitted);
      submitted.clear();
    }
    for (PendingCall pending : taken) {
      var route = new Route(pending.broker(), pending.channel());
      if (connections.size() >= MAX_CONNECTIONS && !connections.containsKey(route)) {
        pending.fail("this broker has too many connections to the source");
      } else {
        connections
            .computeIfAbsent(route, it -> new BrokerConnection(it.broker(), context))
            .add(pending);
      }
    }
    connections.values().removeIf(connection -> !connection.advance(nowMs()));
    long dueMs = connections.values().stream().mapToLong(BrokerConnection::dueMs).min().orElse(0);
    long waitMs = dueMs - nowMs();
    context.selector().selectedKeys().clear();
    if (waitMs > 0) {
      context.selector().select(waitMs);
    } else {
      context.selector().selectNow();
    }
    return true;
  }

  /** Ends the thread's responsibility, and returns the requests that it has not taken. */
  private synchronized List<PendingCall> detach(Selector selector) {
    if (!selector.equals(running)) {
      return List.of();
    }
    running = null;
    List<PendingCall> left = List.copyOf(submitted);
    submitted.clear();
    return left;
  }

  /** Returns monotonic milliseconds, which are never negative. */
  static long nowMs() {
    return (System.nanoTime() - ORIGIN_NS) / 1_000_000;
  }
}

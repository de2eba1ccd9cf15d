package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.text.ErrorText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The requests for one channel of one broker, and the successive sockets that carry them.
 * Thread-safe.
 *
 * <p>One virtual thread connects and writes the requests. A second one reads each socket, because a
 * broker reads no request while it writes a response, and may close an idle socket. Neither has a
 * timeout: the link's timer closes the socket, which ends any blocked call. No thread blocks on the
 * network while it holds the lock.
 */
final class SourceConnection {
  private static final int MAX_QUEUED = 1_024;
  private static final int MAX_IN_FLIGHT = 16;
  private static final int SETUP_TIMEOUT_MS = 20_000;
  private static final int IDLE_MS = 60_000;
  private static final int MIN_BACKOFF_MS = 100;
  private static final int MAX_BACKOFF_MS = 1_000;

  /** Limits the effect of an absurd throttle time. */
  private static final int MAX_THROTTLE_MS = 600_000;

  /**
   * The objects that the connections of a link share.
   *
   * @param clusterId the cluster to which every broker must belong
   */
  record Shared(
      ScheduledExecutorService timer,
      SourceSecurity security,
      Optional<String> clusterId,
      ReceiveMemory memory) {}

  private record Sent(SourceSocket.Request request, PendingCall pending) {}

  private final Endpoint broker;
  private final Shared shared;
  private final Thread writer;

  // Guarded by this.
  private final ArrayDeque<PendingCall> queue = new ArrayDeque<>();
  private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
  private @Nullable SourceSocket current;
  private int backoffMs = MIN_BACKOFF_MS;
  private long connectAtMs;
  private long throttledUntilMs;
  private long usedMs = NetworkLink.nowMs();
  private boolean closed;

  private SourceConnection(Endpoint broker, Shared shared, Consumer<SourceConnection> onClosed) {
    this.broker = broker;
    this.shared = shared;
    this.writer = Thread.ofVirtual().name("mirror-source").unstarted(() -> run(onClosed));
  }

  static SourceConnection start(
      Endpoint broker, Shared shared, Consumer<SourceConnection> onClosed) {
    var connection = new SourceConnection(broker, shared, onClosed);
    connection.writer.start();
    return connection;
  }

  /** Takes over a request, unless the connection is closed. */
  synchronized boolean add(PendingCall pending) {
    if (closed) {
      return false;
    }
    if (queue.size() >= MAX_QUEUED) {
      pending.fail("too many requests are waiting for this broker");
      return true;
    }
    pending.setTimeout(after(pending.call().timeoutMs(), () -> onTimeout(pending)));
    queue.add(pending);
    usedMs = NetworkLink.nowMs();
    notifyAll();
    return true;
  }

  /** Closes the socket, fails all requests and ends the threads. Does not block. */
  synchronized void close(String reason) {
    closed = true;
    disconnect(reason);
    failQueued(reason);
    writer.interrupt();
  }

  // ---- the writer

  private void run(Consumer<SourceConnection> onClosed) {
    try {
      for (int attempt = 0; ; attempt++) {
        SourceSocket socket = nextSocket();
        try {
          writeRequests(socket, connect(socket, attempt));
        } catch (IOException | RuntimeException e) {
          onFailure(socket, e);
        }
      }
    } catch (InterruptedException e) {
      // The connection has been closed.
    } finally {
      close(FailureReasons.DISCONNECTED);
      onClosed.accept(this);
    }
  }

  /** Waits until a request needs a socket and the backoff has ended. */
  private synchronized SourceSocket nextSocket() throws InterruptedException {
    for (long nowMs = NetworkLink.nowMs();
        queue.isEmpty() || nowMs < connectAtMs;
        nowMs = NetworkLink.nowMs()) {
      awaitChange(connectAtMs, nowMs);
    }
    current = new SourceSocket(shared.memory(), this::onThrottle);
    return current;
  }

  private Handshake connect(SourceSocket socket, int attempt)
      throws IOException, InterruptedException {
    SourceSecurity.Prepared prepared = shared.security().prepare(broker, attempt);
    Future<?> timeout = after(SETUP_TIMEOUT_MS, () -> onSetupTimeout(socket));
    try {
      socket.connect(prepared);
      return Handshake.perform(socket, prepared.login(), shared.clusterId());
    } finally {
      timeout.cancel(false);
    }
  }

  private void writeRequests(SourceSocket socket, Handshake handshake)
      throws IOException, InterruptedException {
    Thread.ofVirtual().name("mirror-source-reader").start(() -> readResponses(socket));
    for (Sent sent = nextRequest(socket, handshake);
        sent != null;
        sent = nextRequest(socket, handshake)) {
      ByteBuffer encoded;
      try {
        encoded = sent.request().encode();
      } catch (RuntimeException e) {
        withdraw(sent, ErrorText.of(e));
        continue;
      }
      socket.write(encoded);
    }
  }

  /** Waits until a request may be sent. Returns null once the socket is no longer used. */
  private synchronized @Nullable Sent nextRequest(SourceSocket socket, Handshake handshake)
      throws InterruptedException {
    while (socket.equals(current)) {
      long nowMs = NetworkLink.nowMs();
      boolean isExpiring = handshake.isExpiring(nowMs);
      if (isExpiring && inFlight.isEmpty()) {
        // A new socket authenticates again, which also works with a new token.
        disconnect("the session has expired");
      } else if (isExpiring
          || queue.isEmpty()
          || inFlight.size() >= MAX_IN_FLIGHT
          || nowMs < throttledUntilMs) {
        awaitChange(throttledUntilMs, nowMs);
      } else {
        PendingCall pending = queue.remove();
        handshake.markUsed();
        try {
          inFlight.add(
              new Sent(socket.request(pending.call(), handshake.version(pending.call())), pending));
          return inFlight.getLast();
        } catch (LinkFailure e) {
          pending.fail(ErrorText.of(e));
        }
      }
    }
    return null;
  }

  private synchronized void withdraw(Sent sent, String reason) {
    if (inFlight.remove(sent)) {
      sent.pending().fail(reason);
    }
  }

  /**
   * Waits for a notification, or until {@code dueMs} if that is in the future. Closes a connection
   * that has been idle for long. The caller repeats its check afterwards.
   *
   * @throws InterruptedException if the connection is closed
   */
  @SuppressWarnings("WaitNotInLoop")
  private synchronized void awaitChange(long dueMs, long nowMs) throws InterruptedException {
    long idleAtMs = Math.max(usedMs + IDLE_MS, throttledUntilMs);
    boolean isBusy = !queue.isEmpty() || !inFlight.isEmpty();
    if (!isBusy && nowMs >= idleAtMs) {
      close("the connection was idle");
    }
    if (closed) {
      throw new InterruptedException();
    }
    if (isBusy) {
      wait(Math.max(0, dueMs - nowMs));
      usedMs = NetworkLink.nowMs();
    } else {
      wait(idleAtMs - nowMs);
    }
  }

  // ---- the reader

  private void readResponses(SourceSocket socket) {
    try {
      while (true) {
        ByteBuffer frame = socket.read();
        Sent sent = awaited(socket);
        onResponse(sent, socket.decode(frame, sent.request()));
      }
    } catch (IOException | RuntimeException e) {
      onFailure(socket, e);
    }
  }

  private synchronized Sent awaited(SourceSocket socket) throws LinkFailure {
    if (!socket.equals(current) || inFlight.isEmpty()) {
      throw new LinkFailure("the source sent a response without a request");
    }
    return inFlight.getFirst();
  }

  private synchronized void onResponse(Sent sent, ApiMessage body) {
    if (inFlight.remove(sent)) {
      backoffMs = MIN_BACKOFF_MS;
      notifyAll();
      sent.pending()
          .complete(new SourceResult.Ok<>(new SourceLink.Response(sent.request().version(), body)));
    }
  }

  private synchronized void onThrottle(int throttleMs) {
    long untilMs = NetworkLink.nowMs() + Math.min(throttleMs, MAX_THROTTLE_MS) + 1;
    throttledUntilMs = Math.max(throttledUntilMs, untilMs);
  }

  // ---- timeouts and failures

  private Future<?> after(long delayMs, Runnable task) {
    return shared.timer().schedule(task, delayMs, TimeUnit.MILLISECONDS);
  }

  private synchronized void onTimeout(PendingCall pending) {
    if (queue.remove(pending)) {
      pending.fail(
          NetworkLink.nowMs() < throttledUntilMs
              ? "the request timed out because the source throttles this client; raise its quota on the"
                  + " source, or lower the mirror's rate limit"
              : FailureReasons.ofTimeout(
                  current == null ? ConnectionStage.CONNECT : current.stage()));
      notifyAll();
    } else if (inFlight.stream().anyMatch(it -> it.pending().equals(pending))) {
      backOff(ConnectionStage.READY, FailureReasons.ofTimeout(ConnectionStage.READY));
    }
  }

  private synchronized void onSetupTimeout(SourceSocket socket) {
    ConnectionStage stage = socket.stage();
    if (socket.equals(current) && stage != ConnectionStage.READY) {
      backOff(stage, FailureReasons.ofTimeout(stage));
    }
  }

  /** Only the first failure of a socket counts, because closing it causes further ones. */
  private synchronized void onFailure(SourceSocket socket, Exception error) {
    if (socket.equals(current)) {
      String reason = FailureReasons.of(error, socket.stage());
      if (error instanceof LinkFailure.TooLarge && !inFlight.isEmpty()) {
        inFlight.remove().pending().fail(reason, true);
      }
      backOff(socket.stage(), reason);
    }
  }

  /** Gives up the socket. If it was established, the unsent requests wait for the next one. */
  private void backOff(ConnectionStage stage, String reason) {
    connectAtMs = NetworkLink.nowMs() + backoffMs;
    backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
    disconnect(reason);
    if (stage != ConnectionStage.READY) {
      failQueued(reason);
    }
  }

  /** Closes the socket and fails the requests that were sent. */
  private synchronized void disconnect(String reason) {
    if (current != null) {
      current.close();
      current = null;
    }
    while (!inFlight.isEmpty()) {
      inFlight.remove().pending().fail(reason);
    }
    notifyAll();
  }

  private void failQueued(String reason) {
    while (!queue.isEmpty()) {
      queue.remove().fail(reason);
    }
  }
}

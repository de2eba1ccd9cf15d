package io.dure.mirror.link;

import io.dure.base.Endpoint;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * The requests for one channel of one broker, and the successive sessions that carry them. Confined
 * to the link's thread.
 */
final class BrokerConnection {
  private static final int MAX_QUEUED = 1_024;
  private static final int SETUP_TIMEOUT_MS = 20_000;
  private static final int IDLE_MS = 60_000;
  private static final int MIN_BACKOFF_MS = 100;
  private static final int MAX_BACKOFF_MS = 1_000;

  /**
   * The objects that the connections of a link share.
   *
   * @param lookups runs the steps that block
   * @param clusterId the cluster to which every broker must belong
   */
  record Shared(
      Selector selector,
      Executor lookups,
      SourceSecurity security,
      Optional<String> clusterId,
      ReceiveMemory memory) {}

  private final Endpoint broker;
  private final Shared shared;
  private final ArrayDeque<PendingCall> queue = new ArrayDeque<>();
  private @Nullable FutureTask<SourceSecurity.Prepared> lookup;
  private @Nullable BrokerSession session;
  private int attempts;
  private int backoffMs = MIN_BACKOFF_MS;
  private long connectAtMs;
  private long setupDeadlineMs;
  private long throttledUntilMs;
  private long usedMs;
  private long advancedMs;

  BrokerConnection(Endpoint broker, Shared shared) {
    this.broker = broker;
    this.shared = shared;
  }

  void add(PendingCall pending) {
    if (queue.size() >= MAX_QUEUED) {
      pending.fail("too many requests are waiting for this broker");
    } else {
      queue.add(pending);
    }
  }

  /** Does all work that is possible now. Returns false if the connection was closed as idle. */
  boolean advance(long nowMs) {
    advancedMs = nowMs;
    if (!queue.isEmpty() || (session != null && session.isBusy())) {
      usedMs = nowMs;
    }
    queue.removeIf(pending -> {
      boolean expired = pending.deadlineMs() <= nowMs;
      if (expired) {
        pending.fail(timeoutReason(nowMs));
      }
      return expired;
    });
    try {
      connect(nowMs);
      if (session != null) {
        exchange(session, nowMs);
      }
    } catch (IOException | RuntimeException e) {
      onFailure(FailureReasons.of(e, stage()), nowMs);
    }
    if (nowMs >= idleAtMs()) {
      close("the connection was idle");
      return false;
    }
    return true;
  }

  private void connect(long nowMs) throws IOException {
    if (session == null && lookup == null && !queue.isEmpty() && nowMs >= connectAtMs) {
      int attempt = attempts++;
      var task =
          new FutureTask<SourceSecurity.Prepared>(
              () -> shared.security().prepare(broker, attempt)) {
            @Override
            protected void done() {
              shared.selector().wakeup();
            }
          };
      shared.lookups().execute(task);
      lookup = task;
    }
    if (lookup != null && lookup.isDone()) {
      FutureTask<SourceSecurity.Prepared> finished = lookup;
      lookup = null;
      if (finished.state() != Future.State.SUCCESS) {
        throw new LinkFailure(FailureReasons.of(finished.exceptionNow(), ConnectionStage.LOOKUP));
      }
      session = new BrokerSession(finished.resultNow(), shared);
      setupDeadlineMs = nowMs + SETUP_TIMEOUT_MS;
    }
  }

  private void exchange(BrokerSession current, long nowMs) throws IOException {
    try {
      current.receive(nowMs);
    } finally {
      throttledUntilMs = Math.max(throttledUntilMs, current.throttledUntilMs());
    }
    if (current.stage() != ConnectionStage.READY) {
      if (nowMs >= setupDeadlineMs) {
        throw new LinkFailure(FailureReasons.ofTimeout(current.stage()));
      }
    } else if (current.isExpiring(nowMs)) {
      if (!current.isBusy()) {
        // A new connection authenticates again, which also works with a new token.
        closeSession("the session has expired");
      }
    } else {
      while (nowMs >= throttledUntilMs && current.hasRoom() && !queue.isEmpty()) {
        current.send(queue.remove());
      }
      if (current.hasResponded()) {
        backoffMs = MIN_BACKOFF_MS;
      }
    }
  }

  /** Requests that were not sent on an established session wait for the next session. */
  private void onFailure(String reason, long nowMs) {
    if (stage() == ConnectionStage.READY) {
      closeSession(reason);
    } else {
      close(reason);
    }
    connectAtMs = nowMs + backoffMs;
    backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
  }

  private ConnectionStage stage() {
    if (session != null) {
      return session.stage();
    }
    return lookup != null ? ConnectionStage.LOOKUP : ConnectionStage.CONNECT;
  }

  private String timeoutReason(long nowMs) {
    return nowMs < throttledUntilMs
        ? "the request timed out because the source throttles this client; raise its quota on the"
            + " source, or lower the mirror's rate limit"
        : FailureReasons.ofTimeout(stage());
  }

  private long idleAtMs() {
    return queue.isEmpty() && (session == null || !session.isBusy())
        ? Math.max(usedMs + IDLE_MS, throttledUntilMs)
        : Long.MAX_VALUE;
  }

  /** Returns the time at which {@link #advance} must be called even without a socket event. */
  long dueMs() {
    long dueMs = idleAtMs();
    for (PendingCall pending : queue) {
      dueMs = Math.min(dueMs, pending.deadlineMs());
    }
    if (session == null) {
      return queue.isEmpty() || lookup != null ? dueMs : Math.min(dueMs, connectAtMs);
    }
    if (session.stage() != ConnectionStage.READY) {
      dueMs = Math.min(dueMs, setupDeadlineMs);
    } else if (throttledUntilMs > advancedMs) {
      dueMs = Math.min(dueMs, throttledUntilMs);
    }
    return Math.min(dueMs, session.dueMs());
  }

  private void closeSession(String reason) {
    if (session != null) {
      session.close(reason);
      session = null;
    }
  }

  /** Closes the socket and fails all requests. */
  void close(String reason) {
    closeSession(reason);
    while (!queue.isEmpty()) {
      queue.remove().fail(reason);
    }
  }
}

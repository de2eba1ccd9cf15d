package io.dure.net;

import io.dure.wire.ClientActivity;
import io.dure.wire.ConnectionSignals;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Callbacks for events on a client connection while its requests are being processed. Confined to
 * the connection's event loop.
 */
final class ConnectionEvents implements ConnectionSignals {
  private static final int MAX_NAMES = 16;

  /**
   * The number of fetches on a connection that may be completed early in quick succession. One more
   * is allowed every {@link #EARLY_RESPONSE_INTERVAL_MS}.
   */
  private static final int MAX_EARLY_RESPONSES = 3;

  private static final long EARLY_RESPONSE_INTERVAL_MS = 5_000;

  private final Supplier<ClientActivity> activity;
  private final LongUnaryOperator pause;
  private final Runnable leave;
  private final Runnable resume;
  private final Consumer<Boolean> onUnsequencedWrite;
  private final IntSupplier requestedPauseMs;
  private final SequencedMap<String, Runnable> atEnd = new LinkedHashMap<>();
  private Optional<Runnable> whenAwaited = Optional.empty();
  private boolean isHeld;
  private boolean ended;
  private boolean backlogged;
  private long allowedIdleMs;

  /** The monotonic time after which another fetch may be completed early. */
  private long nextEarlyMs = Long.MIN_VALUE;

  /** The monotonic time of the latest failure for which the client has been prompted. */
  private long promptedFailureMs = Long.MIN_VALUE;

  /**
   * @param pause implements {@link #pause}
   * @param leave implements {@link #closeAfterResponses}
   * @param resume starts the requests that have waited for a backlog
   * @param onUnsequencedWrite implements {@link #onUnsequencedWrite}
   * @param requestedPauseMs implements {@link #requestedPauseMs}
   */
  ConnectionEvents(
      Supplier<ClientActivity> activity,
      LongUnaryOperator pause,
      Runnable leave,
      Runnable resume,
      Consumer<Boolean> onUnsequencedWrite,
      IntSupplier requestedPauseMs) {
    this.onUnsequencedWrite = onUnsequencedWrite;
    this.requestedPauseMs = requestedPauseMs;
    this.activity = activity;
    this.pause = pause;
    this.leave = leave;
    this.resume = resume;
  }

  @Override
  public void whenClosed(String name, Runnable then) {
    if (ended) {
      then.run();
      return;
    }
    atEnd.putLast(name, then);
    if (atEnd.size() > MAX_NAMES) {
      atEnd.pollFirstEntry();
    }
  }

  @Override
  public void setBacklogged(boolean now) {
    boolean resumes = backlogged && !now && !ended;
    backlogged = now;
    if (resumes) {
      resume.run();
    }
  }

  @Override
  public Runnable holdLaterRequests() {
    isHeld = true;
    return () -> {
      isHeld = false;
      if (!ended) {
        resume.run();
      }
    };
  }

  boolean isBacklogged() {
    return backlogged || isHeld;
  }

  @Override
  public void allowIdle(long ms) {
    allowedIdleMs = Math.max(allowedIdleMs, ms);
  }

  long allowedIdleMs() {
    return allowedIdleMs;
  }

  @Override
  public void whenAwaited(Runnable then) {
    whenAwaited = Optional.of(then);
  }

  @Override
  public long pause(long ms) {
    long addedMs = pause.applyAsLong(ms);
    activity().onThrottled(addedMs);
    return addedMs;
  }

  @Override
  public ClientActivity activity() {
    return activity.get();
  }

  @Override
  public void closeAfterResponses() {
    leave.run();
  }

  @Override
  public void onUnsequencedWrite(boolean isAcknowledged) {
    onUnsequencedWrite.accept(isAcknowledged);
  }

  @Override
  public int requestedPauseMs() {
    return requestedPauseMs.getAsInt();
  }

  @Override
  public boolean tryPromptRefresh(long failureMs) {
    if (failureMs <= promptedFailureMs) {
      return false;
    }
    promptedFailureMs = failureMs;
    return true;
  }

  /**
   * Completes a pending fetch early because another request is waiting behind it. This is
   * rate-limited: a client that keeps requesting metadata for a deleted topic sends another fetch
   * and another request after each early response, and would otherwise loop as fast as possible.
   */
  void onRequestBlocked(long nowMs) {
    long earliestMs = nowMs - (MAX_EARLY_RESPONSES - 1) * EARLY_RESPONSE_INTERVAL_MS;
    if (whenAwaited.isPresent() && nextEarlyMs <= nowMs) {
      nextEarlyMs = Math.max(nextEarlyMs, earliestMs) + EARLY_RESPONSE_INTERVAL_MS;
      completeEarly();
    }
  }

  private void completeEarly() {
    Optional<Runnable> then = whenAwaited;
    whenAwaited = Optional.empty();
    then.ifPresent(Runnable::run);
  }

  /** Called when all requests on the connection have been completed. */
  void onAllCompleted() {
    whenAwaited = Optional.empty();
  }

  void end() {
    ended = true;
    completeEarly();
    List<Runnable> all = List.copyOf(atEnd.values());
    atEnd.clear();
    all.forEach(Runnable::run);
  }
}

package io.dure.net;

import io.dure.wire.ConnectionSignals;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongUnaryOperator;

/**
 * Callbacks for what happens to one client connection while its requests are processed. Confined to
 * the connection's event loop.
 */
final class ConnectionEvents implements ConnectionSignals {
  private static final int MAX_NAMES = 16;

  /**
   * Fetches of one connection that may be answered early in quick succession; each pause of {@link
   * #EARLY_ANSWER_EVERY_MS} allows one more.
   */
  private static final int EARLY_ANSWERS = 3;

  private static final long EARLY_ANSWER_EVERY_MS = 5_000;

  private final LongUnaryOperator pause;
  private final Runnable leave;
  private final SequencedMap<String, Runnable> atEnd = new LinkedHashMap<>();
  private Optional<Runnable> whenAwaited = Optional.empty();
  private boolean ended;

  /** Monotonic time from which another fetch may be answered early. */
  private long nextEarlyMs = Long.MIN_VALUE;

  /**
   * @param pause carries out {@link #pause}
   * @param leave carries out {@link #leave}
   */
  ConnectionEvents(LongUnaryOperator pause, Runnable leave) {
    this.pause = pause;
    this.leave = leave;
  }

  @Override
  public void whenEnded(String name, Runnable then) {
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
  public void whenAwaited(Runnable then) {
    whenAwaited = Optional.of(then);
  }

  @Override
  public long pause(long ms) {
    return pause.applyAsLong(ms);
  }

  @Override
  public void leave() {
    leave.run();
  }

  /**
   * A request waits for the fetch before it, which is therefore answered early. This is limited: a
   * client that keeps asking for the metadata of a deleted topic sends its next fetch and its next
   * request after each early answer, and would do so as fast as it can.
   */
  void awaited(long nowMs) {
    long earliestMs = nowMs - (EARLY_ANSWERS - 1) * EARLY_ANSWER_EVERY_MS;
    if (whenAwaited.isPresent() && nextEarlyMs <= nowMs) {
      nextEarlyMs = Math.max(nextEarlyMs, earliestMs) + EARLY_ANSWER_EVERY_MS;
      answerEarly();
    }
  }

  private void answerEarly() {
    Optional<Runnable> then = whenAwaited;
    whenAwaited = Optional.empty();
    then.ifPresent(Runnable::run);
  }

  /** All requests of the connection have been answered. */
  void onAnswered() {
    whenAwaited = Optional.empty();
  }

  void end() {
    ended = true;
    answerEarly();
    List<Runnable> all = List.copyOf(atEnd.values());
    atEnd.clear();
    all.forEach(Runnable::run);
  }
}

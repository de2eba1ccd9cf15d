package io.dure.runtime.loop;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs blocking disk I/O. */
public interface FlushQueue {
  /**
   * Runs {@code work} on a thread that may block, then runs {@code done} on {@code owner}. Tasks
   * from different callers may run concurrently and in any order. If {@code work} throws, the node
   * stops: {@code done} never runs, and nothing is retried.
   */
  void submit(Runnable work, Executor owner, Runnable done);

  /** Like {@link #submit}, but passes the result of {@code work} to {@code done}. */
  default <T> void compute(Supplier<T> work, Executor owner, Consumer<T> done) {
    var result = new AtomicReference<T>();
    submit(
        () -> result.set(work.get()),
        owner,
        () -> done.accept(Objects.requireNonNull(result.get())));
  }

  /**
   * Like {@link #submit}, but ahead of other queued work. Intended for files that all partitions
   * depend on, because thousands of logs may be waiting for their own flushes.
   */
  default void submitFirst(Runnable work, Executor owner, Runnable done) {
    submit(work, owner, done);
  }
}

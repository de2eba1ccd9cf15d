package io.dure.runtime.loop;

import java.util.concurrent.Executor;

/** Runs blocking disk I/O. */
public interface FlushQueue {
  /**
   * Runs {@code work} on a thread that may block, then runs {@code done} on {@code owner}. Tasks
   * from different callers may run concurrently and in any order. If {@code work} throws, the node
   * stops: {@code done} never runs, and nothing is retried.
   */
  void submit(Runnable work, Executor owner, Runnable done);

  /**
   * Like {@link #submit}, but ahead of other queued work. Intended for files that all partitions
   * depend on, because thousands of logs may be waiting for their own flushes.
   */
  default void submitFirst(Runnable work, Executor owner, Runnable done) {
    submit(work, owner, done);
  }
}

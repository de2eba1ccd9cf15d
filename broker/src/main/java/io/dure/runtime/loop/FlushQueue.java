package io.dure.runtime.loop;

import java.util.concurrent.Executor;

/** Runs work that waits for the disk. */
public interface FlushQueue {
  /**
   * Runs {@code work} on a thread that may block, then {@code done} through {@code owner}. Work of
   * several callers may run concurrently and in any order. If {@code work} throws, the node stops:
   * {@code done} never runs, and nothing is retried.
   */
  void submit(Runnable work, Executor owner, Runnable done);

  /**
   * As {@link #submit}, before other work that waits. For files that all partitions depend on:
   * thousands of logs may be waiting for their own flushes.
   */
  default void submitFirst(Runnable work, Executor owner, Runnable done) {
    submit(work, owner, done);
  }
}

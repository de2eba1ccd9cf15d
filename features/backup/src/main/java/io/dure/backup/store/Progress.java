package io.dure.backup.store;

import java.util.function.Supplier;

/**
 * Tells a blocking task's timeout that the store is responding. A bucket reports each successful
 * request and each part of a transfer. Thread-safe.
 */
public final class Progress {
  private static final ScopedValue<Runnable> LISTENER = ScopedValue.newInstance();

  /** The time of the last progress, which one thread sets and another reads. */
  public static final class Time {
    private volatile long ms = Long.MIN_VALUE;

    public void set(long nowMs) {
      ms = nowMs;
    }

    public long orElse(long otherMs) {
      return ms == Long.MIN_VALUE ? otherMs : ms;
    }
  }

  private Progress() {}

  /** Runs a task, whose progress is reported to the listener from any thread. */
  public static <T> T observe(Runnable listener, Supplier<T> task) {
    return ScopedValue.where(LISTENER, listener).call(task::get);
  }

  /** Reports progress of this thread's task, if it has one. */
  public static void report() {
    listener().run();
  }

  /** Returns the listener of this thread's task, for other threads that work for it. */
  static Runnable listener() {
    return LISTENER.orElse(() -> {});
  }
}

package io.dure.registry;

import java.util.ArrayDeque;

/**
 * Limits the reads that this broker has sent to the leader. A small request can have a response of
 * a megabyte, which no budget counts between the brokers. Thread-safe.
 */
final class ReadPermits {
  private static final int MAX_SENT = 16;

  /** Each belongs to a request that its connection or its HTTP listener has counted. */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  private int sent;

  /** Runs {@code granted} now or later, on any thread. It must lead to one {@link #release}. */
  void acquire(Runnable granted) {
    synchronized (this) {
      if (sent == MAX_SENT) {
        waiting.add(granted);
        return;
      }
      sent++;
    }
    granted.run();
  }

  void release() {
    Runnable next;
    synchronized (this) {
      next = waiting.poll();
      sent -= next == null ? 1 : 0;
    }
    if (next != null) {
      next.run();
    }
  }
}

package io.dure.server;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Passes log entries to an output that may block, such as a pipe or a file on a stalled disk. One
 * thread writes them in order, so no other thread waits for the output. When the queue is full, it
 * drops the oldest entries, so that the reason for an exit is never the one that is dropped.
 * Thread-safe.
 */
final class LogQueue {
  private final int capacityChars;
  private final Consumer<String> output;
  private final LongFunction<String> gapNotice;
  private final ArrayDeque<String> entries = new ArrayDeque<>();
  private long queuedChars;
  private long added;
  private long dropped;
  private long reportedDropped;

  /** The number of entries, counted from the first, that have been written or dropped. */
  private long passed;

  private LogQueue(int capacityChars, Consumer<String> output, LongFunction<String> gapNotice) {
    this.capacityChars = capacityChars;
    this.output = output;
    this.gapNotice = gapNotice;
  }

  /**
   * Creates a queue and starts its thread, which runs until the process exits.
   *
   * @param gapNotice returns the entry that is written in place of a number of dropped ones
   */
  static LogQueue start(
      int capacityChars, Consumer<String> output, LongFunction<String> gapNotice) {
    var queue = new LogQueue(capacityChars, output, gapNotice);
    Thread.ofPlatform().name("log").daemon(true).start(queue::writeAll);
    return queue;
  }

  synchronized void add(String entry) {
    while (!entries.isEmpty() && queuedChars + entry.length() > capacityChars) {
      queuedChars -= entries.remove().length();
      dropped++;
    }
    entries.add(entry);
    queuedChars += entry.length();
    added++;
    notifyAll();
  }

  /** Returns the number of entries that have been dropped. */
  synchronized long dropped() {
    return dropped;
  }

  /** Waits until the entries added so far have left the queue. Returns false on a timeout. */
  synchronized boolean awaitWritten(long timeoutMs) throws InterruptedException {
    long target = added;
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    while (passed < target) {
      long leftNs = deadlineNs - System.nanoTime();
      if (leftNs <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNs);
    }
    return true;
  }

  private void writeAll() {
    try {
      while (true) {
        Next next = take();
        if (next.gap() > 0) {
          output.accept(gapNotice.apply(next.gap()));
        }
        output.accept(next.entry());
        onWritten(next);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** An entry, and the number of entries that were dropped directly before it. */
  private record Next(long gap, String entry) {}

  private synchronized Next take() throws InterruptedException {
    while (entries.isEmpty()) {
      wait();
    }
    var next = new Next(dropped - reportedDropped, entries.remove());
    reportedDropped = dropped;
    queuedChars -= next.entry().length();
    return next;
  }

  private synchronized void onWritten(Next next) {
    passed += next.gap() + 1;
    notifyAll();
  }
}

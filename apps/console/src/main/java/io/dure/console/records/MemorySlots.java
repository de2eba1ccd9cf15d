package io.dure.console.records;

import io.dure.memory.MemoryBudget;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits one kind of work to a number of threads, each with a fixed amount of the console's budget.
 * A thread keeps its data within {@link #slotBytes}. Thread-safe.
 */
final class MemorySlots {
  private final MemoryBudget budget;
  private final long slotBytes;
  private final Semaphore free;

  MemorySlots(MemoryBudget budget, int count, long totalBytes) {
    this.budget = budget;
    this.slotBytes = totalBytes / count;
    this.free = new Semaphore(count, true);
  }

  long slotBytes() {
    return slotBytes;
  }

  /** Waits for a slot. Returns false after the time limit, or if the thread is interrupted. */
  boolean tryAcquire(long withinMs) {
    try {
      if (free.tryAcquire(withinMs, TimeUnit.MILLISECONDS)) {
        budget.add(slotBytes);
        return true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Runs {@code work} in a slot. Returns empty if there is none in time. */
  <T> Optional<T> run(long withinMs, Supplier<Optional<T>> work) {
    if (!tryAcquire(withinMs)) {
      return Optional.empty();
    }
    try {
      return work.get();
    } finally {
      release();
    }
  }

  void release() {
    budget.release(slotBytes);
    free.release();
  }
}

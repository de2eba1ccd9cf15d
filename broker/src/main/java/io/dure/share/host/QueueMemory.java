package io.dure.share.host;

import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.MemoryBudgets;
import io.dure.memory.Reservation;
import io.dure.runtime.loop.Loop;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Admits the share-partitions of all event loops to the {@code queues} budget. Thread-safe. */
final class QueueMemory {
  /** The size of a {@link SharePartitionHost} with one waiting fetch, whether loaded or not. */
  private static final int HOST_BYTES = 700;

  private final MemoryBudget budget;
  private final MemoryBudget total;

  /** Hosts may use only half of the budget, so that some of them can be loaded. */
  private final MemoryBudget hosts;

  private final Map<Loop, Long> awaitedBytes = new ConcurrentHashMap<>();

  QueueMemory(MemoryBudgets budgets) {
    this.budget = budgets.of(Budget.QUEUES);
    this.total = budgets.state();
    this.hosts = new MemoryBudget(budget.limitBytes() / 2);
  }

  MemoryBudget budget() {
    return budget;
  }

  /** Returns whether the number of hosts is below its limit. */
  boolean allowsAnotherHost() {
    return hosts.fits(Growth.OPERATION, HOST_BYTES);
  }

  boolean hasRoomForHost() {
    return allowsAnotherHost() && budget.fits(Growth.OPERATION, HOST_BYTES);
  }

  boolean tryAddHost() {
    boolean fits = allowsAnotherHost() && budget.tryReserve(Growth.OPERATION, HOST_BYTES);
    hosts.add(fits ? HOST_BYTES : 0);
    return fits;
  }

  void removeHost() {
    hosts.release(HOST_BYTES);
    budget.release(HOST_BYTES);
  }

  /**
   * Reserves the memory for loading a share-partition. State that the budget could not hold even
   * alone was stored with a larger heap or by an earlier release. It borrows what the other budgets
   * do not use, with little room to grow.
   */
  Optional<Reservation> tryReserve(String owner, long bytes) {
    boolean borrows = isOversized(bytes) && total.fits(Growth.NEW, bytes);
    var reserved = new Reservation(borrows ? total.part(owner, bytes + bytes / 8) : budget);
    if (borrows) {
      budget.warn(owner + ", whose stored state borrows " + (bytes >> 10) + " KiB");
    }
    return reserved.tryResize(Growth.EXTENSION, bytes) ? Optional.of(reserved) : Optional.empty();
  }

  /** Returns whether unloading all other share-partitions would not make room for this size. */
  boolean isOversized(long bytes) {
    return hosts.usedBytes() + bytes > budget.limitBytes() / 16 * 15;
  }

  /** Publishes what the share-partitions of a loop wait for, which other loops may hold. */
  void setAwaitedBytes(Loop loop, long bytes) {
    awaitedBytes.put(loop, bytes);
  }

  /** Returns whether idle share-partitions must be unloaded to make room for waiting ones. */
  boolean isShort() {
    long bytes = awaitedBytes.values().stream().mapToLong(Long::longValue).sum();
    return !budget.fits(Growth.EXTENSION, bytes);
  }
}

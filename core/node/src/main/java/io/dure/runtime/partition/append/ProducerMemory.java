package io.dure.runtime.partition.append;

import io.dure.base.Clock;
import io.dure.log.producer.EvictableProducers;
import io.dure.log.producer.ProducerTracker;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Keeps the producer state of all replicas of the broker within its memory budget. Each event loop
 * has one for its own replicas, and reads the use of the whole broker.
 *
 * <pre>
 *   up to 12/16 of the budget     nothing is evicted or rejected
 *   above 12/16                producers that are idle for RETRY_WINDOW_MS are evicted, and new
 *                              ones are admitted at a rate that falls to zero at 15/16
 *   above 16/16                producers are evicted down to 14/16, however recent they are
 * </pre>
 *
 * <p>Only state that the broker cannot reject reaches the last stage: that of followers, of logs
 * that are being opened, and of transaction markers.
 */
public final class ProducerMemory implements ProducerTracker {
  /** The default {@code delivery.timeout.ms}. Clients do not retry batches older than this. */
  static final long RETRY_WINDOW_MS = 120_000;

  /** The size of one producer with five batches in one partition. */
  public static final int ENTRY_BYTES = 340;

  private static final long IDLE_CHECK_MS = 1_000;

  /** The maximum time for which unused admissions accumulate. */
  private static final long BURST_MS = 5_000;

  private record Candidate(EvictableProducers table, long rank) {}

  private final MemoryBudget budget;
  private final Clock clock;
  private final int loops;
  private final Supplier<Stream<EvictableProducers>> tables;
  private long ownBytes;
  private double admissions;
  private long tickedMs;
  private long nextIdleCheckMs;
  private long nextForcedMs;

  /**
   * Creates the limiter for one event loop.
   *
   * @param loops the number of event loops that have replicas
   * @param tables the producer state of this loop's open replicas
   */
  public ProducerMemory(
      MemoryBudgets budgets, Clock clock, int loops, Supplier<Stream<EvictableProducers>> tables) {
    this.budget = budgets.of(Budget.PRODUCERS);
    this.clock = clock;
    this.loops = loops;
    this.tables = tables;
    this.tickedMs = clock.nowMs();
    this.nextIdleCheckMs = tickedMs;
    this.nextForcedMs = tickedMs;
  }

  @Override
  public long nowMs() {
    return clock.nowMs();
  }

  @Override
  public OptionalLong wallMs() {
    return OptionalLong.of(clock.plausibleWallMs());
  }

  @Override
  public void onEntries(int added) {
    ownBytes += (long) added * ENTRY_BYTES;
    budget.add((long) added * ENTRY_BYTES);
  }

  private long sixteenths(int count) {
    return budget.limitBytes() / 16 * count;
  }

  /** Returns whether new producers have to be admitted by {@link #admit}. */
  boolean isScarce() {
    return budget.usedBytes() >= sixteenths(12);
  }

  /**
   * Returns whether a partition may add a new producer while memory is scarce. Partitions with few
   * producers do not compete with flooded partitions.
   *
   * @param entries the partition's current number of producers
   * @param replicas the number of replicas on this event loop
   */
  boolean admit(int entries, int replicas) {
    if (budget.usedBytes() >= sixteenths(15)) {
      return false;
    }
    if ((long) entries * ENTRY_BYTES * replicas * loops < sixteenths(1)) {
      return true;
    }
    if (admissions < 1) {
      return false;
    }
    admissions--;
    return true;
  }

  void countRejection(String partition) {
    budget.countRejection(partition);
  }

  /** Counts the producers of a log that was just opened. */
  public void onOpened(EvictableProducers table) {
    table.track(this);
    if (table.entries() > 0) {
      enforceLimit();
    }
  }

  public void onTick(long nowMs) {
    long room = Math.clamp(sixteenths(15) - budget.usedBytes(), 0, sixteenths(3));
    double perMs = (double) room / ENTRY_BYTES / RETRY_WINDOW_MS / loops;
    admissions = Math.min(admissions + perMs * (nowMs - tickedMs), Math.max(perMs * BURST_MS, 1));
    tickedMs = nowMs;
    if (nowMs >= nextIdleCheckMs && budget.usedBytes() > sixteenths(12)) {
      nextIdleCheckMs = nowMs + IDLE_CHECK_MS;
      long beforeMs = nowMs - RETRY_WINDOW_MS;
      evict(
          tables.get().filter(table -> table.idleSinceMs() < beforeMs),
          EvictableProducers::idleSinceMs,
          table -> table.evict(portionOf(table), beforeMs),
          sixteenths(12),
          0);
    }
    if (nowMs >= nextForcedMs) {
      enforceLimit();
    }
  }

  /** Evicts from the largest tables if the budget is exceeded, idle producers first. */
  private void enforceLimit() {
    long target = sixteenths(14);
    if (!budget.isExceeded() || ownBytes <= target / loops) {
      return;
    }
    for (long beforeMs : List.of(clock.nowMs() - RETRY_WINDOW_MS, Long.MAX_VALUE)) {
      if (beforeMs == Long.MAX_VALUE && budget.usedBytes() > target && ownBytes > target / loops) {
        budget.warn("producers that wrote recently, whose retries may now be duplicated");
      }
      evict(
          tables.get().filter(table -> table.entries() > 0),
          table -> -table.entries(),
          table -> table.evict(portionOf(table), beforeMs),
          target,
          target / loops);
    }
    if (budget.isExceeded() && ownBytes > target / loops) {
      nextForcedMs = clock.nowMs() + IDLE_CHECK_MS; // only open transactions are left
    }
  }

  private static int portionOf(EvictableProducers table) {
    return Math.max(table.entries() / 8, 1);
  }

  /**
   * Evicts in portions, each from the table with the lowest rank, until the broker is down to
   * {@code targetBytes} or this loop to {@code ownTargetBytes}.
   */
  private void evict(
      Stream<EvictableProducers> from,
      ToLongFunction<EvictableProducers> rank,
      ToIntFunction<EvictableProducers> evictPortion,
      long targetBytes,
      long ownTargetBytes) {
    var queue = new PriorityQueue<>(Comparator.comparingLong(Candidate::rank));
    from.forEach(table -> queue.add(new Candidate(table, rank.applyAsLong(table))));
    while (budget.usedBytes() > targetBytes && ownBytes > ownTargetBytes && !queue.isEmpty()) {
      EvictableProducers table = queue.remove().table();
      int evicted = evictPortion.applyAsInt(table);
      if (evicted > 0) {
        budget.countEvictions(evicted);
        queue.add(new Candidate(table, rank.applyAsLong(table)));
      }
    }
  }
}

package io.dure.share.host;

import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.MemoryBudgets;
import io.dure.memory.Reservation;
import io.dure.rpc.ShareKey;
import io.dure.runtime.loop.Loop;
import io.dure.text.PrintableText;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Admits the share-partitions of all event loops to the {@code queues} budget. The active ones have
 * equal parts of three quarters of it, and exceed them only while those are not used up.
 * Thread-safe.
 *
 * <p>Shelved records do not count toward a fair part, because they cannot be given back.
 *
 * <p>A leader reserves memory before each step, and counts a pending record with its future key and
 * lock, so a delivery needs no more. Memory is taken back only on demand. A write is never rejected
 * for its size; a coordinator that lacks memory tells share-partitions with more than 8 KiB of
 * pages to stop adding records.
 *
 * <p>A partition of a group takes about 700 bytes, and at least 4,200 more while it is loaded. A
 * pending record takes 25 bytes, or 71 with key order, and 8 more if it can be locked. Shelved and
 * dead records take 300 bytes per 8,192, plus up to a byte each if offsets or retry times are
 * irregular. A new leader needs 25 bytes for each known record until it has examined it. A share
 * session takes 400 bytes of {@code fetch_sessions}, plus 80 per partition.
 */
final class QueueMemory {
  /** The size of a {@link SharePartitionHost} with one waiting fetch, whether loaded or not. */
  private static final int HOST_BYTES = 700;

  /** The time by which a share-partition may overtake one that waits on another loop. */
  private static final int OVERTAKING_MS = 1_000;

  private final MemoryBudget budget;
  private final MemoryBudget total;

  /** Hosts may use only half of the budget, so that some of them can be loaded. */
  private final MemoryBudget hosts;

  private final Map<Loop, Long> awaitedBytes = new ConcurrentHashMap<>();
  private final Map<Loop, Long> oldestWaitMs = new ConcurrentHashMap<>();
  private final Map<String, Long> groupBytes = new ConcurrentHashMap<>();
  private final Set<ShareKey> active = ConcurrentHashMap.newKeySet();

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

  /** Publishes when the first waiting share-partition of a loop began to wait, if ever. */
  void setOldestWaitMs(Loop loop, long sinceMs) {
    oldestWaitMs.put(loop, sinceMs);
  }

  /** Returns the latest start of a wait that may end now, so that no loop keeps the memory. */
  long admitsUntilMs() {
    long oldestMs =
        oldestWaitMs.values().stream().reduce(Long.MAX_VALUE - OVERTAKING_MS, Math::min);
    return oldestMs + OVERTAKING_MS;
  }

  long awaitedBytes() {
    return awaitedBytes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns whether memory must be freed for the waiting share-partitions and this much more. */
  boolean isShort(long spareBytes) {
    return !budget.fits(Growth.EXTENSION, awaitedBytes() + spareBytes);
  }

  /**
   * Records the growth of a share-partition's reservation, which may be negative.
   *
   * @param isActive whether it has more than the minimum, or records to read
   */
  void onUsage(ShareKey key, long growthBytes, boolean isActive) {
    if (isActive) {
      active.add(key);
    } else {
      active.remove(key);
    }
    groupBytes.merge(key.groupId(), growthBytes, Long::sum);
    groupBytes.remove(key.groupId(), 0L);
  }

  /** Returns what an active share-partition may always reserve, apart from shelved records. */
  long fairBytes() {
    long bytes = (sharedBytes() - hosts.usedBytes()) / Math.max(1, active.size());
    return Math.max(WindowFeed.MIN_BYTES, bytes);
  }

  private long sharedBytes() {
    return budget.limitBytes() / 4 * 3;
  }

  /** Returns whether a share-partition may grow by this much beyond its fair part. */
  boolean hasSpare(long bytes) {
    return budget.usedBytes() + bytes <= sharedBytes();
  }

  /** Returns a sentence that names the group with the most memory, after a space, or nothing. */
  String largestHolder() {
    return groupBytes.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(it ->
            " Share group %s holds the most memory, %d KiB of %d KiB."
                .formatted(
                    PrintableText.escape(it.getKey()),
                    it.getValue() >> 10,
                    budget.limitBytes() >> 10))
        .orElse("");
  }
}

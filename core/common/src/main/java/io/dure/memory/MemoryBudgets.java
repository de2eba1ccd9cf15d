package io.dure.memory;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * All budgets of one broker. Thread-safe.
 *
 * <p>A budget is exceeded only by data that the broker cannot reject, such as one message that is
 * larger than the budget, or state that is replicated or already stored.
 *
 * <p>The budgets do not shrink to make room for these uses:
 *
 * <pre>
 * recent records, cached for followers  1/32 of the heap, at most 48 MiB per event loop
 * records queued for one follower       1/32 of the heap, between 6 and 24 MiB
 * the keys of running compactions       5 % of the heap, with 1 to 64 MiB per event loop
 * the console's cached schemas          up to 256, with 8 million characters in total
 * group offsets of a mirror's source    up to 1/8 of the heap, a third of it for queues
 * the description of the tail cache     a thousandth of its size, up to 4 % of the heap
 * the keys of mirror verifications      up to 2 % of the heap
 * validation of produced batches        4 MiB per event loop, 16 MiB per thread for large batches
 * oversized batches from the disk       up to four batches
 * an oversized snappy block             1/8 of the heap, or at least 32 MiB
 * an oversized zstd batch               128 MiB outside the heap
 * growth of recompressed batches        1/8 of the heap; further batches get REQUEST_TIMED_OUT
 * a decompressed record                 up to 32 MiB by default
 * </pre>
 */
public final class MemoryBudgets {
  private final long heapBytes;
  private final MemoryBudget state = new MemoryBudget(0);
  private final Map<Budget, MemoryBudget> budgets = new EnumMap<>(Budget.class);

  /**
   * @param limits the budgets that do not have their percentage of the heap, in bytes
   * @param onExhausted receives the partition or component that lacks memory, on any thread
   */
  public MemoryBudgets(
      long heapBytes, Map<Budget, Long> limits, BiConsumer<Budget, String> onExhausted) {
    this.heapBytes = heapBytes;
    for (Budget each : Budget.values()) {
      long limit = limits.getOrDefault(each, (long) (Math.floorDiv(heapBytes, 100) * each.percent));
      budgets.put(
          each,
          new MemoryBudget(limit, each.isState ? state : null, it -> onExhausted.accept(each, it)));
      if (each.isState && each != Budget.REGISTRY) {
        state.setLimitBytes(state.limitBytes() + limit);
      }
    }
  }

  /** Returns budgets that do not report their exhaustion. */
  public static MemoryBudgets ofHeap(long heapBytes) {
    return new MemoryBudgets(heapBytes, Map.of(), (_, _) -> {});
  }

  public long heapBytes() {
    return heapBytes;
  }

  public MemoryBudget of(Budget budget) {
    return Objects.requireNonNull(budgets.get(budget));
  }

  /** Returns the total of the budgets for long-lived state, which stored state may borrow from. */
  public MemoryBudget state() {
    return state;
  }

  public List<MemoryUse> usage() {
    return Arrays.stream(Budget.values()).map(it -> of(it).use(it)).toList();
  }
}

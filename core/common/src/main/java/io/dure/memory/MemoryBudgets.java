package io.dure.memory;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** All budgets of one broker. Thread-safe. */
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

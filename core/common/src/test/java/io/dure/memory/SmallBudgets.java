package io.dure.memory;

import java.util.Map;

/** Creates the budgets of a broker with a heap of 1 GiB, some of which are small. */
public final class SmallBudgets {
  private SmallBudgets() {}

  public static MemoryBudgets of(Budget budget, long limitBytes) {
    return of(Map.of(budget, limitBytes));
  }

  public static MemoryBudgets of(Map<Budget, Long> limits) {
    return new MemoryBudgets(1L << 30, limits, (_, _) -> {});
  }
}

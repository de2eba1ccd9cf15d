package io.dure.sim.node;

import io.dure.memory.Budget;
import io.dure.memory.MemoryUse;
import io.dure.sim.SimNode;
import io.dure.sim.Violation;

/**
 * Checks after every turn of a node that no memory budget is exceeded.
 *
 * <p>A follower cannot reject the producers that its leaders admit. It may therefore exceed that
 * budget until its loops evict some at their next tick.
 */
final class BudgetCheck {
  private static final long EVICTION_MS = 1_000;

  private final SimNode sim;
  private long evictionDueMs = Long.MAX_VALUE;

  BudgetCheck(SimNode sim) {
    this.sim = sim;
  }

  void check(long nowMs) {
    for (MemoryUse use : sim.node().memory().usage()) {
      boolean exceeded = use.usedBytes() > use.limitBytes();
      if (use.budget() == Budget.PRODUCERS) {
        evictionDueMs = exceeded ? Math.min(evictionDueMs, nowMs + EVICTION_MS) : Long.MAX_VALUE;
        exceeded = nowMs > evictionDueMs;
      }
      if (exceeded || use.usedBytes() < 0) {
        throw new Violation("no memory budget is exceeded: %s has %s".formatted(sim.id(), use));
      }
    }
  }
}

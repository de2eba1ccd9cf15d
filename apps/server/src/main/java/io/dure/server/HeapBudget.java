package io.dure.server;

import io.dure.base.Clock;
import io.dure.config.NetworkKeys;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.server.config.Config;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the memory budgets of this broker, and logs each exhausted one once a minute. */
final class HeapBudget {
  private static final Logger LOG = LoggerFactory.getLogger(HeapBudget.class);

  private static final long LOG_INTERVAL_MS = 60_000;

  private HeapBudget() {}

  static MemoryBudgets of(Config config, long heapBytes, Clock clock) {
    long requestBytes = config.get(NetworkKeys.QUEUED_REQUEST_BYTES);
    if (requestBytes > heapBytes / 3) {
      LOG.warn(
          "queued.max.request.bytes={} is more than a third of the heap ({} bytes), so"
              + " requests can exhaust the heap; remove the setting or increase the heap size"
              + " (docs/reference/limits.md)",
          requestBytes,
          heapBytes);
    }
    Map<Budget, Long> nextLogMs = new ConcurrentHashMap<>();
    return new MemoryBudgets(
        heapBytes,
        requestBytes < 0 ? Map.of() : Map.of(Budget.REQUESTS, requestBytes),
        (budget, owner) -> {
          long nowMs = clock.nowMs();
          long dueMs = nextLogMs.computeIfAbsent(budget, _ -> nowMs);
          if (nowMs >= dueMs && nextLogMs.replace(budget, dueMs, nowMs + LOG_INTERVAL_MS)) {
            LOG.warn(
                "The memory budget \"{}\" is exhausted for {}. {}",
                budget.label(),
                owner,
                budget.advice());
          }
        });
  }
}

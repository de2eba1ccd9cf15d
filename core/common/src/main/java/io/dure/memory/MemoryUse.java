package io.dure.memory;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * The state of one of a broker's budgets. The counters start at 0 when the broker starts.
 *
 * @param rejections the number of requests rejected because the budget was exhausted
 * @param evictions the number of entries or connections dropped because it was exhausted
 * @param largest the application that uses most of the parts that are nearly full
 */
public record MemoryUse(
    Budget budget,
    long limitBytes,
    long usedBytes,
    long rejections,
    long evictions,
    Optional<Applications.Usage> largest) {
  /** Omits the application unless the user may describe an ID that equals its prefix. */
  public MemoryUse visibleFor(Predicate<String> groups, Predicate<String> transactionalIds) {
    Predicate<String> isVisible = budget == Budget.GROUPS ? groups : transactionalIds;
    return new MemoryUse(
        budget,
        limitBytes,
        usedBytes,
        rejections,
        evictions,
        largest.filter(it -> isVisible.test(it.prefix())));
  }
}

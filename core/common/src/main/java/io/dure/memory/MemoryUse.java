package io.dure.memory;

/**
 * The state of one of a broker's budgets. The counters start at 0 when the broker starts.
 *
 * @param rejections the number of requests rejected because the budget was exhausted
 * @param evictions the number of entries or connections dropped because it was exhausted
 */
public record MemoryUse(
    Budget budget, long limitBytes, long usedBytes, long rejections, long evictions) {}

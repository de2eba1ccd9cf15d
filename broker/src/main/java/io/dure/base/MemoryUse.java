package io.dure.base;

/**
 * The state of one share of a broker's {@link MemoryBudget}. The counters start at 0 when the
 * broker starts.
 *
 * @param rejections the number of requests rejected because the share was full
 * @param evictions the number of entries or connections dropped because the share was full
 */
public record MemoryUse(
    MemoryShare share, long limitBytes, long usedBytes, long rejections, long evictions) {}

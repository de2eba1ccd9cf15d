package io.dure.base;

/**
 * The state of one share of a broker's {@link MemoryBudget}. The counters begin at 0 when the
 * broker starts.
 *
 * @param rejections requests that were rejected because the share was full
 * @param evictions entries or connections that were dropped because the share was full
 */
public record MemoryUse(
    MemoryShare share, long limitBytes, long usedBytes, long rejections, long evictions) {}

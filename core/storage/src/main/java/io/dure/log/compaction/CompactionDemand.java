package io.dure.log.compaction;

/**
 * A log's need for compaction.
 *
 * @param priority 0 if no compaction is due; otherwise the dirty ratio of the cleanable bytes, plus
 *     1 if a record has exceeded the maximum compaction lag
 * @param dirtyBytes the size of the cleanable segments that have dirty records
 * @param groupBytes the maximum size of the segments that one new segment replaces
 */
public record CompactionDemand(double priority, long dirtyBytes, long groupBytes) {}

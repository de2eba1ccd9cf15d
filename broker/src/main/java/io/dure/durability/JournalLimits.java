package io.dure.durability;

/**
 * Which appends are worth the journal, where every byte is written twice.
 *
 * @param minAppends a log uses the journal from this many appends on; writing and removing its mark
 *     costs about as many flushes
 * @param maxEntryBytes larger appends, and batches of more than half this size, are flushed in the
 *     log
 */
public record JournalLimits(int minAppends, int maxEntryBytes) {}

package io.dure.durability;

/**
 * The limits that decide which appends use the journal, in which case every byte is written twice.
 *
 * @param minAppends the number of appends after which a log uses the journal; writing and removing
 *     its mark costs about as many flushes
 * @param maxEntryBytes larger appends are flushed in the log
 */
public record JournalLimits(int minAppends, int maxEntryBytes) {}

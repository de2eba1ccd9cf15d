package io.dure.runtime.settings;

/**
 * How a node uses its journal.
 *
 * @param fileBytes size of one of its files, unless thousands of logs use it
 * @param leastAppends a log uses the journal from so many appends without a rest on; to begin and
 *     end that costs about as many flushes
 * @param entryBytes larger appends, and batches of more than half of it, are flushed in the log, as
 *     everything in the journal is written twice
 */
public record JournalSettings(long fileBytes, int leastAppends, int entryBytes) {
  public static final JournalSettings DEFAULT = new JournalSettings(32L << 20, 4, 128 << 10);
}

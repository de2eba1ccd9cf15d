package io.dure.runtime.settings;

/**
 * The journal settings of a node.
 *
 * @param fileBytes the size of a journal file, unless thousands of logs use it
 * @param minAppends the number of appends without an idle period after which a log uses the
 *     journal; entering and leaving journal mode costs about as many flushes
 * @param entryBytes the maximum entry size. Larger appends are flushed in the log instead
 */
public record JournalSettings(long fileBytes, int minAppends, int entryBytes) {
  public static final JournalSettings DEFAULT = new JournalSettings(32L << 20, 4, 1 << 20);
}

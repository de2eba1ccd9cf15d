package io.dure.log.producer;

/**
 * Counts the entries of producer tables and provides their clock. Used on the tables' event loop.
 */
public interface ProducerTracker {
  /** A no-op tracker for tables that are not the live state of a replica. */
  ProducerTracker NONE =
      new ProducerTracker() {
        @Override
        public long nowMs() {
          return 0;
        }

        @Override
        public void onEntries(int added) {}
      };

  /** Returns the monotonic time in milliseconds. */
  long nowMs();

  /**
   * Called when a table's entry count changes; {@code added} is negative if entries were removed.
   */
  void onEntries(int added);
}

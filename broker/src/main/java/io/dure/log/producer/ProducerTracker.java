package io.dure.log.producer;

/** Counts the entries of producer tables, and gives them the time. Used on their event loop. */
public interface ProducerTracker {
  /** For a table that is not the live state of a replica. */
  ProducerTracker NONE =
      new ProducerTracker() {
        @Override
        public long nowMs() {
          return 0;
        }

        @Override
        public void onEntries(int added) {}
      };

  /** The monotonic time. */
  long nowMs();

  /** A table has more entries, or fewer if {@code added} is negative. */
  void onEntries(int added);
}

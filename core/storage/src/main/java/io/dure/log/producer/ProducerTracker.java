package io.dure.log.producer;

import java.util.OptionalLong;

/**
 * Counts the entries of producer tables and provides their clocks. Used on the tables' event loop.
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
        public OptionalLong wallMs() {
          return OptionalLong.empty();
        }

        @Override
        public void onEntries(int added) {}
      };

  /** Returns the monotonic time in milliseconds. */
  long nowMs();

  /**
   * Returns the broker's time in milliseconds since 1970, or empty if this tracker has no clock.
   */
  OptionalLong wallMs();

  /**
   * Called when a table's entry count changes; {@code added} is negative if entries were removed.
   */
  void onEntries(int added);

  /** Returns a tracker that has the same clocks, but counts nothing. */
  default ProducerTracker withoutCounting() {
    ProducerTracker clocks = this;
    return new ProducerTracker() {
      @Override
      public long nowMs() {
        return clocks.nowMs();
      }

      @Override
      public OptionalLong wallMs() {
        return clocks.wallMs();
      }

      @Override
      public void onEntries(int added) {}
    };
  }
}

package io.dure.log.files;

import java.util.Optional;

/** Work on the device that a read of a log needs first, such as a search of an index file. */
public interface Load {
  /** Returns a value that is equal for loads with the same result. */
  Object key();

  /**
   * Does a portion of the work, on any thread, and returns whether it is finished. The log may
   * change in the meantime, so a step uses none of its mutable state.
   *
   * @throws io.dure.base.DiskException if the work fails, which the read reports
   */
  boolean step();

  /** Gives the result to the log, unless it is outdated. Runs on the log's event loop. */
  void complete();

  /** Called last, when the reads that waited for the load have been repeated. */
  default void release() {}

  /**
   * Returns whether a step can take so long that it must not occupy a thread for clients' reads.
   */
  default boolean isLong() {
    return false;
  }

  /** Returns whether the load will hardly need the device, and should precede those that do. */
  default boolean isBrief() {
    return false;
  }

  /** Returns what the load repairs, for the broker's log. */
  default Optional<String> repairs() {
    return Optional.empty();
  }
}

package io.dure.console.records;

import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.PartitionPage.Found;
import io.dure.rpc.PartitionPage.Stretch;

/** The order in which records are shown, which decides from which end partitions are read. */
public enum PageOrder {
  NEWEST_FIRST,
  OLDEST_FIRST;

  public static PageOrder of(From from) {
    return from instanceof From.Latest ? NEWEST_FIRST : OLDEST_FIRST;
  }

  /** Records with a smaller rank are shown first. */
  long rank(long timestampMs) {
    return this == NEWEST_FIRST ? -timestampMs : timestampMs;
  }

  /** Returns the rest of the range after {@code seen} was read. */
  Stretch without(Stretch seen, Stretch stretch) {
    return this == NEWEST_FIRST
        ? new Stretch(stretch.from(), seen.from())
        : new Stretch(seen.to(), stretch.to());
  }

  /** Returns the rest of the range if {@code next} is the first record that is not shown yet. */
  Stretch beginningWith(Found next, Stretch stretch) {
    return this == NEWEST_FIRST
        ? new Stretch(stretch.from(), next.offset() + 1)
        : new Stretch(next.offset(), stretch.to());
  }
}

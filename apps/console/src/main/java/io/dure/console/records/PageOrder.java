package io.dure.console.records;

import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.PartitionPage.Range;

/** The display order of records, which determines the end from which partitions are read. */
public enum PageOrder {
  NEWEST_FIRST,
  OLDEST_FIRST;

  public static PageOrder of(From from) {
    return from instanceof From.Latest ? NEWEST_FIRST : OLDEST_FIRST;
  }

  /** Returns the sort key of a timestamp. Records with a smaller rank are shown first. */
  long rank(long timestampMs) {
    return this == NEWEST_FIRST ? -timestampMs : timestampMs;
  }

  /** Returns the rest of the range after {@code seen} was read. */
  Range without(Range seen, Range range) {
    return this == NEWEST_FIRST
        ? new Range(range.from(), seen.from())
        : new Range(seen.to(), range.to());
  }

  /** Returns the rest of the range if {@code next} is the first offset that is not shown yet. */
  Range beginningWith(long next, Range range) {
    return this == NEWEST_FIRST ? new Range(range.from(), next + 1) : new Range(next, range.to());
  }
}

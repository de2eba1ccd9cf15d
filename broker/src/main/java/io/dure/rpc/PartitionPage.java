package io.dure.rpc;

import java.util.List;

/**
 * The part of one partition in a console's page of records.
 *
 * @param size number of offsets in the requested range
 * @param left the rest of the range, for the next request
 * @param reachedMs timestamp of the last record that was read; {@link #NOWHERE} if none was
 * @param whole false if some of the range could not be read
 * @param found records in the order in which the partition was read
 */
public record PartitionPage(
    int partition,
    Ends ends,
    long size,
    Stretch left,
    long reachedMs,
    boolean whole,
    List<Found> found) {
  public static final long NOWHERE = -1;

  /** The first stored offset, and the offset after the last committed record. */
  public record Ends(long start, long end) {}

  /** Offsets from {@code from} (inclusive) to {@code to} (exclusive). */
  public record Stretch(long from, long to) {}

  /**
   * A record on the page.
   *
   * @param json the record as the browser receives it, in one line
   */
  public record Found(long offset, long timestampMs, String json) {}

  public PartitionPage {
    found = List.copyOf(found);
  }

  public long leftToRead() {
    return Math.max(0, left.to() - left.from());
  }

  public boolean isUntouched() {
    return reachedMs == NOWHERE && leftToRead() == size;
  }
}

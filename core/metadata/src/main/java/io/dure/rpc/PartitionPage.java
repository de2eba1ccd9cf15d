package io.dure.rpc;

import io.dure.codec.Tag;
import java.util.List;

/**
 * One partition's part of a page of records in the console.
 *
 * @param size the number of offsets in the requested range
 * @param left the remaining range, for the next request
 * @param reachedMs the timestamp of the last record read; {@link #NO_TIMESTAMP} if no record was
 *     read
 * @param whole false if part of the range could not be read
 * @param found the records in the order in which the partition was read
 * @param skipped the records that a search could not examine, apart from the remaining range
 */
public record PartitionPage(
    int partition,
    Ends ends,
    long size,
    Range left,
    long reachedMs,
    boolean whole,
    List<Found> found,
    @Tag(0) List<Skipped> skipped) {
  public static final long NO_TIMESTAMP = -1;

  /** The log start offset, and the offset after the last committed record. */
  public record Ends(long start, long end) {}

  /** Offsets from {@code from} (inclusive) to {@code to} (exclusive). */
  public record Range(long from, long to) {}

  /**
   * A record on the page.
   *
   * @param json the record as the browser receives it, in one line
   */
  public record Found(long offset, long timestampMs, String json) {}

  /**
   * Records that could not be examined for one reason.
   *
   * @param foundBefore the number of matches before them, so that a page can be shortened
   * @param reason the name of a {@code Verdict.Reason}, which every release must know
   */
  public record Skipped(int foundBefore, String reason, String detail, long count) {}

  public PartitionPage {
    skipped = List.copyOf(skipped);
    found = List.copyOf(found);
  }

  public long remaining() {
    return Math.max(0, left.to() - left.from());
  }

  public boolean isUntouched() {
    return reachedMs == NO_TIMESTAMP && remaining() == size;
  }
}

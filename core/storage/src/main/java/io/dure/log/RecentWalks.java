package io.dure.log;

import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The most recent large slices of a log whose headers have been verified. A fetch reads the same
 * slice again while it waits for its minimum size, or if the slice did not fit in the previous
 * response. Such a read resumes the earlier walk instead of repeating it. A walk remains valid for
 * about as long as a verified slice may wait in a send queue. Confined to the log's event loop.
 */
final class RecentWalks {
  static final long VALID_MS = 1_000;

  /** Smaller slices are verified on every read. */
  static final int MIN_BYTES = 64 << 10;

  private static final int MAX_WALKS = 4;

  /**
   * @param offset the offset that was requested
   * @param startedMs when the first header of the slice was verified
   */
  record Walk(Segment segment, long offset, LogSlice slice, long startedMs) {}

  private final List<Walk> walks = new ArrayList<>(MAX_WALKS);

  /**
   * Returns the valid walk from {@code offset} whose slice is within the limits of the new read.
   */
  Optional<Walk> find(Segment segment, long offset, int maxBytes, long end, long nowMs) {
    walks.removeIf(walk -> nowMs - walk.startedMs() >= VALID_MS);
    return walks.stream()
        .filter(walk -> walk.segment() == segment && walk.offset() == offset)
        .filter(walk -> walk.slice().sizeBytes() <= maxBytes && walk.slice().end() <= end)
        .findFirst();
  }

  void add(Walk walk) {
    walks.removeIf(earlier -> earlier.offset() == walk.offset());
    if (walks.size() == MAX_WALKS) {
      walks.removeFirst();
    }
    walks.add(walk);
  }
}

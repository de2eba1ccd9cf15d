package io.dure.log;

import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.BatchStart;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import java.util.Optional;

/**
 * Locates the batches of a read within one segment and verifies the base offset, length and leader
 * epoch of each, which the checksum does not cover. {@link BatchCursor} verifies offsets and
 * lengths against adjacent batches; epochs are verified against the log's epoch history. Confined
 * to the log's event loop.
 *
 * <p>The walk reads batches below 4 KiB in bulk, and only the headers of larger ones. Records in
 * the tail cache need no system call.
 */
final class HeaderWalk {
  private final LogState logState;
  private final Segment segment;
  private final long segmentEnd;

  /**
   * @param index the index of the segment in the log
   */
  HeaderWalk(LogState logState, int index) {
    this.logState = logState;
    this.segment = logState.segments.get(index);
    this.segmentEnd = logState.endOf(index);
  }

  /**
   * Returns a cursor at the batch that contains {@code offset}. The batch's base offset is
   * verified.
   */
  BatchCursor seek(long offset) {
    return segment.cursorAt(startBefore(offset)).seek(offset);
  }

  /** Returns the batch from which to walk to the one that contains {@code offset}. */
  BatchStart startBefore(long offset) {
    Optional<RecentAppends.Entry> recent = logState.recentAt(offset);
    if (recent.isPresent()) {
      return BatchStart.of(recent.get().position(), offset);
    }
    // A walk cannot cross a damaged range, but the scrub has verified the batch that follows it.
    BatchStart indexed = segment.startBefore(offset, logState.settings());
    return logState
        .damagedRanges()
        .lastBefore(segment, offset)
        .filter(damage -> damage.endPosition() > indexed.position())
        .map(damage -> BatchStart.of(damage.endPosition(), damage.end()))
        .orElse(indexed);
  }

  /**
   * Returns complete batches, starting with the batch that contains {@code offset}. The first batch
   * is returned regardless of its size, followed by as many as fit in {@code maxBytes}. All batches
   * end at or before {@code end}; the slice is empty if no batch qualifies.
   *
   * @throws io.dure.base.DiskException if a header is corrupt
   */
  LogSlice slice(long offset, int maxBytes, long end) {
    Optional<RecentWalks.Walk> earlier = logState.recentWalk(segment, offset, maxBytes, end);
    LogSlice slice;
    if (earlier.isPresent()) {
      slice = resume(earlier.get().slice(), maxBytes, end);
    } else {
      BatchCursor first = seek(offset);
      long base = first.baseOffset();
      slice =
          extend(
              new LogSlice(segment.file(), first.position(), 0, base, base), first, maxBytes, end);
    }
    logState.addWalk(segment, offset, slice, earlier);
    return slice.sizeBytes() > 0
        ? slice
        : new LogSlice(slice.file(), slice.position(), 0, offset, offset);
  }

  private LogSlice resume(LogSlice verified, int maxBytes, long end) {
    BatchCursor cursor =
        segment.cursorAt((int) verified.position() + verified.sizeBytes(), verified.end());
    return verified.end() < end && cursor.next()
        ? extend(verified, cursor, maxBytes, end)
        : new LogSlice(
            segment.file(),
            verified.position(),
            verified.sizeBytes(),
            verified.from(),
            verified.end(),
            verified.mayHaveEmptyBatches());
  }

  /** Adds the batch at the cursor and subsequent batches to the slice while they fit. */
  private LogSlice extend(LogSlice verified, BatchCursor cursor, int maxBytes, long end) {
    int sizeBytes = verified.sizeBytes();
    long reached = verified.end();
    boolean hasEmptyBatches = verified.mayHaveEmptyBatches();
    do {
      long longer = cursor.nextPosition() - verified.position();
      if (cursor.endOffset() > end || (sizeBytes > 0 && longer > maxBytes)) {
        break;
      }
      cursor.verifyEpoch(logState.history());
      cursor.verifyNotPadded(logState.history().start());
      sizeBytes = (int) longer;
      reached = cursor.endOffset();
      hasEmptyBatches |= cursor.records() == 0;
    } while (reached < end && cursor.next());
    // Also verify a first batch that ends past the limit, because a corrupt header would look the
    // same.
    if (sizeBytes == 0 || reached == cursor.endOffset()) {
      cursor.verifyEnd(segmentEnd);
    }
    return new LogSlice(
        segment.file(), verified.position(), sizeBytes, verified.from(), reached, hasEmptyBatches);
  }
}

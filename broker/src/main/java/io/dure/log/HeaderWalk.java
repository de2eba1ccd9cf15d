package io.dure.log;

import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import java.util.Optional;

/**
 * Finds the batches of a read in one segment, and verifies the base offset, length and leader epoch
 * of each, which no checksum covers. Offsets and lengths are proven by the chain of {@link
 * BatchCursor}, epochs by the log's history. Confined to the log's event loop.
 */
final class HeaderWalk {
  private final LogState body;
  private final Segment segment;
  private final long segmentEnd;

  /**
   * @param index the index of the segment in the log
   */
  HeaderWalk(LogState body, int index) {
    this.body = body;
    this.segment = body.segments.get(index);
    this.segmentEnd = body.endOf(index);
  }

  /** A cursor at the batch that holds {@code offset}, whose base offset is verified. */
  BatchCursor seek(long offset) {
    Optional<RecentAppends.Entry> recent = body.recentAt(offset);
    if (recent.isPresent()) {
      return segment.cursorAt(recent.get().position(), offset).seek(offset);
    }
    // The chain cannot cross damage, but the scrub has verified the batch that follows it.
    return body.damagedStretches()
        .lastBefore(segment, offset)
        .filter(damage -> damage.endPosition() > segment.positionBefore(offset, body.settings()))
        .map(damage -> segment.cursorAt(damage.endPosition(), damage.end()))
        .orElseGet(() -> segment.cursorBefore(offset, body.settings()))
        .seek(offset);
  }

  /**
   * Whole batches from the one that holds {@code offset}: the first however large it is, then as
   * many as fit {@code maxBytes}, all ending at or before {@code end}; empty if there is none.
   *
   * @throws io.dure.base.DiskException if a header is damaged
   */
  LogSlice slice(long offset, int maxBytes, long end) {
    Optional<RecentWalks.Walk> earlier = body.recentWalk(segment, offset, maxBytes, end);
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
    body.addWalk(segment, offset, slice, earlier);
    return slice.sizeBytes() > 0
        ? slice
        : new LogSlice(slice.file(), slice.position(), 0, offset, offset);
  }

  private LogSlice resume(LogSlice verified, int maxBytes, long end) {
    BatchCursor cursor =
        segment.cursorAt((int) verified.position() + verified.sizeBytes(), verified.end());
    return verified.end() < end && cursor.next()
        ? extend(verified, cursor, maxBytes, end)
        : withEnd(verified, verified.sizeBytes(), verified.end());
  }

  /** Adds the batch at the cursor and the following ones to the slice, as far as they fit. */
  private LogSlice extend(LogSlice verified, BatchCursor cursor, int maxBytes, long end) {
    int sizeBytes = verified.sizeBytes();
    long reached = verified.end();
    do {
      long longer = cursor.nextPosition() - verified.position();
      if (cursor.endOffset() > end || (sizeBytes > 0 && longer > maxBytes)) {
        break;
      }
      cursor.verifyEpoch(body.history());
      sizeBytes = (int) longer;
      reached = cursor.endOffset();
    } while (reached < end && cursor.next());
    // A first batch that ends past the limit is verified too, as a damaged header looks the same.
    if (sizeBytes == 0 || reached == cursor.endOffset()) {
      cursor.verifyEnd(segmentEnd);
    }
    return withEnd(verified, sizeBytes, reached);
  }

  private LogSlice withEnd(LogSlice slice, int sizeBytes, long end) {
    return new LogSlice(segment.file(), slice.position(), sizeBytes, slice.from(), end);
  }
}

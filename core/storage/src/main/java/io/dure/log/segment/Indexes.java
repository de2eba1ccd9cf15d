package io.dure.log.segment;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.settings.LogSettings;
import java.util.function.Supplier;

/** The offset index and the time index of one segment, in memory. */
record Indexes(OffsetIndex offsets, TimeIndex times) {
  static Indexes empty(long base) {
    return new Indexes(new OffsetIndex(base), new TimeIndex(base));
  }

  /**
   * Returns empty indexes if corruption prevents their rebuild, so that appends continue until it
   * is repaired. A missing entry only makes a read start earlier.
   */
  static Indexes orEmpty(long base, Supplier<Indexes> load) {
    try {
      return load.get();
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      return empty(base);
    }
  }

  /** Builds the indexes from the headers of the batches in the first {@code sizeBytes}. */
  static Indexes rebuilt(long base, DiskFile batches, int sizeBytes, LogSettings settings) {
    Indexes both = empty(base);
    TimedOffset best = Segment.NO_TIME;
    long indexedAt = 0;
    var cursor = new BatchCursor(batches, 0, sizeBytes, base);
    while (cursor.next()) {
      if (cursor.maxTimestamp() > best.timestampMs()) {
        best = new TimedOffset(cursor.endOffset() - 1, cursor.maxTimestamp());
      }
      if (cursor.position() - indexedAt > settings.indexIntervalBytes()) {
        both.offsets.add(cursor.endOffset() - 1, (int) cursor.position());
        both.times.add(best);
        indexedAt = cursor.position();
      }
    }
    return both;
  }

  /**
   * Returns the largest timestamp of the batches that end at or before {@code endOffset}. Reads all
   * headers after the last time index entry and verifies that entry against its batch.
   */
  TimedOffset largestBelow(long endOffset, DiskFile batches, int sizeBytes) {
    TimedOffset best = times.lastBelow(endOffset);
    BatchCursor cursor =
        offsets.cursorBefore(best.timestampMs() < 0 ? -1 : best.offset(), batches, sizeBytes);
    if (best.timestampMs() >= 0) {
      cursor.seek(best.offset());
      if (cursor.endOffset() - 1 != best.offset() || cursor.maxTimestamp() != best.timestampMs()) {
        throw BatchCursor.corrupt(
            batches, cursor.position(), "the timestamp contradicts the time index");
      }
      cursor.verifyIfNearStart();
    }
    while (cursor.next() && cursor.baseOffset() < endOffset) {
      cursor.verifyIfNearStart();
      if (cursor.endOffset() <= endOffset && cursor.maxTimestamp() > best.timestampMs()) {
        best = new TimedOffset(cursor.endOffset() - 1, cursor.maxTimestamp());
      }
    }
    return best;
  }
}

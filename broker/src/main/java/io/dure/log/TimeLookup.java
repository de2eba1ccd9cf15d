package io.dure.log;

import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchRecords;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.Segment;
import io.dure.log.segment.TimedOffset;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Finds records by timestamp: first the segment, then a position by its index, then the batch by
 * the headers. Only the batch whose header matches is unpacked. Its largest timestamp counts as in
 * the header if its records cannot be unpacked or are all older.
 */
final class TimeLookup {
  private final LogState body;
  private final List<Segment> segments;
  private final LogSettings settings;
  private final long start;

  TimeLookup(LogState body) {
    this.body = body;
    this.segments = body.segments;
    this.settings = body.settings();
    this.start = body.visibleStart();
  }

  Optional<TimedOffset> firstAtOrAfter(long timestampMs, long endExclusive) {
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (body.endOf(i) <= start || segment.base() >= endExclusive) {
        continue;
      }
      if (segment.largest(Long.MAX_VALUE, body.endOf(i), settings).timestampMs() >= timestampMs) {
        Optional<TimedOffset> found = firstIn(segment, timestampMs, endExclusive);
        if (found.isPresent()) {
          return found.filter(r -> r.offset() < endExclusive);
        }
      }
    }
    return Optional.empty();
  }

  private Optional<TimedOffset> firstIn(Segment segment, long timestampMs, long endExclusive) {
    long indexed = segment.offsetBefore(timestampMs, settings);
    BatchCursor cursor = cursor(segment, Math.max(start, indexed));
    while (next(cursor, segment) && cursor.baseOffset() < endExclusive) {
      boolean matches = cursor.maxTimestamp() >= timestampMs;
      if (matches && indexed > segment.base() && cursor.baseOffset() <= indexed) {
        // The time index has no checksum. The lookup is repeated with a rebuilt index.
        throw BatchCursor.corrupt(
            segment.file(), cursor.position(), "the timestamp contradicts the time index");
      }
      if (matches && cursor.endOffset() > start && !isEmpty(cursor)) {
        Optional<TimedOffset> found = firstOf(segment.file(), cursor, timestampMs);
        if (found.isPresent()) {
          return found;
        }
      } else {
        cursor.verifyIfNearStart(); // a changed timestamp or record count would hide the batch
      }
    }
    return Optional.empty();
  }

  /** Looks at older segments only if they can have an earlier record with the same timestamp. */
  Optional<TimedOffset> largest(long endExclusive) {
    TimedOffset best = Segment.NO_TIME;
    Optional<Segment> where = Optional.empty();
    for (int i = segments.size() - 1; i >= 0 && body.endOf(i) > start; i--) {
      Segment segment = segments.get(i);
      if (segment.base() >= endExclusive) {
        continue;
      }
      TimedOffset largest = segment.largest(endExclusive, body.endOf(i), settings);
      if (isLarger(largest, best) && !isLeft(segment, largest)) {
        largest = largestLeft(segment, endExclusive);
      }
      if (isLarger(largest, best)) {
        best = largest;
        where = Optional.of(segment);
      }
    }
    if (where.isEmpty()) {
      return Optional.empty();
    }
    return firstOf(where.get().file(), batchAt(where.get(), best.offset()), best.timestampMs());
  }

  private static boolean isLarger(TimedOffset largest, TimedOffset best) {
    return largest.timestampMs() >= Math.max(0, best.timestampMs());
  }

  /** Whether the whole batch that ends with this offset is left, with records in it. */
  private boolean isLeft(Segment segment, TimedOffset largest) {
    if (largest.offset() < start) {
      return false;
    }
    BatchCursor batch = batchAt(segment, largest.offset());
    return batch.baseOffset() >= start && !isEmpty(batch);
  }

  /** As {@link Segment#largest}, but of what is left of the segment; reads its headers. */
  private TimedOffset largestLeft(Segment segment, long endExclusive) {
    TimedOffset best = Segment.NO_TIME;
    BatchCursor cursor = cursor(segment, Math.max(start, segment.base()));
    while (next(cursor, segment) && cursor.endOffset() <= endExclusive) {
      if (cursor.endOffset() > start
          && cursor.maxTimestamp() > best.timestampMs()
          && !isEmpty(cursor)) {
        TimedOffset newest =
            cursor.baseOffset() < start
                ? newestLeft(segment.file(), cursor)
                : new TimedOffset(cursor.endOffset() - 1, cursor.maxTimestamp());
        best = newest.timestampMs() > best.timestampMs() ? newest : best;
      }
    }
    return best;
  }

  private BatchCursor cursor(Segment segment, long from) {
    return segment.cursorBefore(from, settings);
  }

  /** Moves to the next batch. A changed length must not hide the rest of the segment. */
  private boolean next(BatchCursor cursor, Segment segment) {
    boolean found = cursor.next();
    if (!found) {
      cursor.verifyEnd(body.endOf(body.indexOfBase(segment.base())));
    }
    return found;
  }

  private BatchCursor batchAt(Segment segment, long offset) {
    return cursor(segment, offset).seek(offset);
  }

  /** Whether compaction has dropped all records of the batch. */
  private static boolean isEmpty(BatchCursor cursor) {
    return BatchFormat.count(cursor.header(), cursor.headerAt()) == 0;
  }

  /**
   * The first record of a batch with at least this timestamp, which its header has; empty if that
   * record is before the log's start.
   */
  private Optional<TimedOffset> firstOf(DiskFile file, BatchCursor cursor, long timestampMs) {
    var newest = new Newest(timestampMs);
    boolean whole = read(file, cursor, newest);
    return newest.isEnough()
        ? Optional.of(newest.found)
        : whole && cursor.baseOffset() < start
            ? Optional.empty()
            : Optional.of(byHeader(cursor, newest));
  }

  /** The first record with the largest timestamp of those at or after the log's start. */
  private TimedOffset newestLeft(DiskFile file, BatchCursor cursor) {
    var newest = new Newest(Long.MAX_VALUE);
    return read(file, cursor, newest) ? newest.found : byHeader(cursor, newest);
  }

  /** The first offset that may be meant: readers who begin there miss nothing. */
  private TimedOffset byHeader(BatchCursor cursor, Newest newest) {
    long offset = Math.clamp(newest.next, cursor.baseOffset(), cursor.endOffset() - 1);
    return new TimedOffset(Math.max(start, offset), cursor.maxTimestamp());
  }

  /** The newest record at or after the log's start, up to the first that is new enough. */
  private final class Newest {
    private final long enoughMs;
    private TimedOffset found = Segment.NO_TIME;
    private long next;

    private Newest(long enoughMs) {
      this.enoughMs = enoughMs;
    }

    private boolean add(long offset, long timestampMs) {
      next = offset + 1;
      if (offset >= start && (found.offset() < 0 || timestampMs > found.timestampMs())) {
        found = new TimedOffset(offset, timestampMs);
      }
      return !isEnough();
    }

    private boolean isEnough() {
      return found.offset() >= 0 && found.timestampMs() >= enoughMs;
    }
  }

  /** Returns whether the records could be unpacked. */
  private boolean read(DiskFile file, BatchCursor cursor, Newest newest) {
    ByteBuffer bytes = ByteBuffer.allocate((int) (cursor.nextPosition() - cursor.position()));
    file.read(cursor.position(), bytes);
    bytes.flip();
    if (!BatchFormat.crcMatches(bytes, 0, bytes.limit())) {
      throw BatchCursor.corrupt(
          file,
          cursor.position(),
          "the checksum of the batch at offset " + cursor.baseOffset() + " does not match");
    }
    Optional<String> flaw =
        BatchRecords.read(
            bytes,
            0,
            BatchRecords.Extent.TIMES,
            record -> newest.add(record.offset(), record.timestamp()));
    flaw.ifPresent(why -> body.unreadable(cursor.baseOffset(), why));
    return flaw.isEmpty();
  }
}

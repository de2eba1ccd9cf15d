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
 * Finds records by timestamp: first the segment, then a position using the time index, then the
 * batch using the headers. Only the batch whose header matches is decoded. If its records cannot be
 * decoded or are all older, the maximum timestamp in the header is used.
 */
final class TimeLookup {
  private final LogState logState;
  private final List<Segment> segments;
  private final LogSettings settings;
  private final long start;

  TimeLookup(LogState logState) {
    this.logState = logState;
    this.segments = logState.segments;
    this.settings = logState.settings();
    this.start = logState.visibleStart();
  }

  Optional<TimedOffset> firstAtOrAfter(long timestampMs, long endExclusive) {
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (logState.endOf(i) <= start || segment.base() >= endExclusive) {
        continue;
      }
      if (segment.largest(Long.MAX_VALUE, logState.endOf(i), settings).timestampMs()
          >= timestampMs) {
        Optional<TimedOffset> found = firstIn(segment, timestampMs, endExclusive);
        if (found.isPresent()) {
          return found.filter(r -> r.offset() < endExclusive);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the offset at which {@link #firstAtOrAfter} begins to read, from the indexes. */
  long offsetBefore(long timestampMs) {
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (logState.endOf(i) > start
          && segment.largest(Long.MAX_VALUE, logState.endOf(i), settings).timestampMs()
              >= timestampMs) {
        return Math.max(start, segment.offsetBefore(timestampMs, settings));
      }
    }
    return Long.MAX_VALUE;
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
        cursor.verifyIfNearStart(); // a corrupt timestamp or record count would hide the batch
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the first record with the largest timestamp. Older segments are searched only if they
   * may contain an earlier record with the same timestamp.
   */
  Optional<TimedOffset> largest(long endExclusive) {
    TimedOffset best = Segment.NO_TIME;
    Optional<Segment> where = Optional.empty();
    for (int i = segments.size() - 1; i >= 0 && logState.endOf(i) > start; i--) {
      Segment segment = segments.get(i);
      if (segment.base() >= endExclusive) {
        continue;
      }
      TimedOffset largest = segment.largest(endExclusive, logState.endOf(i), settings);
      if (isLarger(largest, best) && !isRetained(segment, largest)) {
        largest = largestRetained(segment, endExclusive);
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

  /** Returns whether the batch that ends with this offset is fully retained and not empty. */
  private boolean isRetained(Segment segment, TimedOffset largest) {
    if (largest.offset() < start) {
      return false;
    }
    BatchCursor batch = batchAt(segment, largest.offset());
    return batch.baseOffset() >= start && !isEmpty(batch);
  }

  /**
   * Like {@link Segment#largest}, but considers only the retained part of the segment. Reads its
   * batch headers.
   */
  private TimedOffset largestRetained(Segment segment, long endExclusive) {
    TimedOffset best = Segment.NO_TIME;
    BatchCursor cursor = cursor(segment, Math.max(start, segment.base()));
    while (next(cursor, segment) && cursor.endOffset() <= endExclusive) {
      if (cursor.endOffset() > start
          && cursor.maxTimestamp() > best.timestampMs()
          && !isEmpty(cursor)) {
        TimedOffset newest =
            cursor.baseOffset() < start
                ? newestRetained(segment.file(), cursor)
                : new TimedOffset(cursor.endOffset() - 1, cursor.maxTimestamp());
        best = newest.timestampMs() > best.timestampMs() ? newest : best;
      }
    }
    return best;
  }

  private BatchCursor cursor(Segment segment, long from) {
    return segment.cursorBefore(from, settings);
  }

  /** Advances to the next batch. A corrupt length must not hide the rest of the segment. */
  private boolean next(BatchCursor cursor, Segment segment) {
    boolean found = cursor.next();
    if (!found) {
      cursor.verifyEnd(logState.endOf(logState.indexOfBase(segment.base())));
    }
    return found;
  }

  private BatchCursor batchAt(Segment segment, long offset) {
    return cursor(segment, offset).seek(offset);
  }

  /** Returns whether compaction has removed all records of the batch. */
  private static boolean isEmpty(BatchCursor cursor) {
    return BatchFormat.count(cursor.header(), cursor.headerAt()) == 0;
  }

  /**
   * Returns the first record of a batch with at least the given timestamp, which the header
   * indicates is present. Returns empty if that record is below the log start offset.
   */
  private Optional<TimedOffset> firstOf(DiskFile file, BatchCursor cursor, long timestampMs) {
    var newest = new Newest(timestampMs);
    boolean whole = read(file, cursor, newest);
    return newest.reachedTarget()
        ? Optional.of(newest.found)
        : whole && cursor.baseOffset() < start
            ? Optional.empty()
            : Optional.of(byHeader(cursor, newest));
  }

  /** Returns the first record with the largest timestamp at or after the log start offset. */
  private TimedOffset newestRetained(DiskFile file, BatchCursor cursor) {
    var newest = new Newest(Long.MAX_VALUE);
    return read(file, cursor, newest) ? newest.found : byHeader(cursor, newest);
  }

  /**
   * Returns the earliest offset that could match, so that a reader that starts there misses no
   * records.
   */
  private TimedOffset byHeader(BatchCursor cursor, Newest newest) {
    long offset = Math.clamp(newest.next, cursor.baseOffset(), cursor.endOffset() - 1);
    return new TimedOffset(Math.max(start, offset), cursor.maxTimestamp());
  }

  /**
   * Tracks the newest record at or after the log start offset, until a record reaches the target
   * timestamp.
   */
  private final class Newest {
    private final long targetMs;
    private TimedOffset found = Segment.NO_TIME;
    private long next;

    private Newest(long targetMs) {
      this.targetMs = targetMs;
    }

    private boolean add(long offset, long timestampMs) {
      next = offset + 1;
      if (offset >= start && (found.offset() < 0 || timestampMs > found.timestampMs())) {
        found = new TimedOffset(offset, timestampMs);
      }
      return !reachedTarget();
    }

    private boolean reachedTarget() {
      return found.offset() >= 0 && found.timestampMs() >= targetMs;
    }
  }

  /** Returns whether the records could be decoded. */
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
    flaw.ifPresent(why -> logState.unreadable(cursor.baseOffset(), why));
    return flaw.isEmpty();
  }
}

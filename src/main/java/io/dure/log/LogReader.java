package io.dure.log;

import io.dure.base.Check;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.BatchReader;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import io.dure.log.segment.TimedOffset;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds batches of a log by offset and by timestamp. Confined to the log's event loop. */
final class LogReader {
  /** The most offsets in one span: batches without records may stand for many offsets each. */
  private static final long MOST_OFFSETS = 1L << 30;

  private final LogState body;

  LogReader(LogState body) {
    this.body = body;
  }

  /**
   * Reads whole batches from the one that holds {@code offset}: the first however large it is, then
   * as many as fit {@code maxBytes}, all ending at or before {@code endExclusive}; empty if there
   * is none. Bytes that this process has not written are verified first.
   *
   * @throws io.dure.base.DiskException if they are damaged
   */
  LogSlice read(long offset, int maxBytes, long endExclusive) {
    LogSlice slice = locate(offset, maxBytes, endExclusive);
    Segment segment = body.segments.get(body.indexOf(slice.from()));
    if (slice.sizeBytes() > 0) {
      segment.readCheck().verify(slice, body.history());
    } else if (offset < Math.min(endExclusive, body.history().end())) {
      // The batch at this offset ends past the limit. Verify that, as a damaged header looks the
      // same.
      new BatchReader(
              slice.file(),
              (int) slice.position(),
              segment.sizeBytes(),
              BatchCheck.ANY_OFFSET,
              body.history())
          .next();
    }
    return slice;
  }

  /** As {@link #read}, but verifies nothing; the caller does. */
  LogSlice locate(long offset, int maxBytes, long endExclusive) {
    checkReadable(offset);
    return body.reading(() -> find(offset, maxBytes, endExclusive));
  }

  /**
   * As {@link #read}, for consumers: skips batches that compaction has emptied, across as many
   * segments as necessary, because many clients ask for the same offset again when they get only an
   * empty batch. If no record follows below {@code endExclusive}, the last empty batch is returned,
   * so that clients that evaluate it reach the end.
   */
  LogSlice readRecords(long offset, int maxBytes, long endExclusive) {
    LogSlice slice = read(offset, maxBytes, endExclusive);
    while (slice.sizeBytes() > 0 && hasNoRecords(slice)) {
      LogSlice next = read(slice.end(), maxBytes, endExclusive);
      if (next.sizeBytes() == 0) {
        return lastBatch(slice);
      }
      slice = next;
    }
    return slice;
  }

  /** Empty batches are headers only, so the size alone rules out most slices. */
  private static boolean hasNoRecords(LogSlice slice) {
    if (slice.sizeBytes() % BatchFormat.HEADER_BYTES != 0) {
      return false;
    }
    long end = slice.position() + slice.sizeBytes();
    var cursor = new BatchCursor(slice.file(), slice.position(), end);
    while (cursor.next()) {
      if (cursor.nextPosition() - cursor.position() > BatchFormat.HEADER_BYTES) {
        return false;
      }
    }
    return true;
  }

  private static LogSlice lastBatch(LogSlice empty) {
    long end = empty.position() + empty.sizeBytes();
    var cursor = new BatchCursor(empty.file(), end - BatchFormat.HEADER_BYTES, end);
    Check.that(cursor.next(), "no batch where one was found");
    return new LogSlice(
        empty.file(),
        cursor.position(),
        BatchFormat.HEADER_BYTES,
        cursor.baseOffset(),
        empty.end());
  }

  private LogSlice find(long offset, int maxBytes, long endExclusive) {
    long end =
        body.damagedStretches().readableTo(offset, Math.min(endExclusive, body.history().end()));
    int i = body.indexOf(offset);
    Segment segment = body.segments.get(i);
    if (offset >= end) {
      return new LogSlice(segment.file(), 0, 0, offset, offset);
    }
    long segmentEnd = body.endOf(i);
    Optional<RecentAppends.Entry> start = body.recentAt(offset);
    int first = start.isPresent() ? start.get().position() : locate(segment, offset, segmentEnd);
    int last = end >= segmentEnd ? segment.sizeBytes() : positionOfEnd(segment, end, segmentEnd);
    if (last <= first) {
      return new LogSlice(segment.file(), first, 0, offset, offset);
    }
    if (last - first > maxBytes) {
      last = lastBoundary(segment, first, (long) first + Math.max(0, maxBytes), last);
    }
    long from = start.isPresent() ? offset : firstOffsetAt(segment, first);
    return new LogSlice(
        segment.file(), first, last - first, from, offsetAt(segment, last, segmentEnd, end));
  }

  /**
   * As {@link #read}, but copies the bytes to the heap and verifies their checksums. {@code offset}
   * must be the start of a batch, or lie within an empty batch, which is then shortened to start
   * there.
   *
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  BatchSpan readSpan(long offset, int maxBytes, long endExclusive) {
    LogSlice slice = locate(offset, maxBytes, endExclusive);
    Check.that(slice.sizeBytes() > 0, "nothing to read from %d to %d", offset, endExclusive);
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.file().read(slice.position(), bytes);
    return spanOf(slice, offset, bytes.flip());
  }

  private BatchSpan spanOf(LogSlice slice, long wanted, ByteBuffer bytes) {
    List<EpochHistory.Entry> epochs = new ArrayList<>(1);
    long from = slice.from();
    long next = slice.from();
    int at = 0;
    while (at < bytes.limit()) {
      String flaw = BatchCheck.flaw(bytes, at, bytes.limit() - at, next, body.history());
      if (!flaw.isEmpty()) {
        throw BatchCursor.corrupt(slice.file(), slice.position() + at, flaw);
      }
      if (next < wanted && EmptyBatch.is(bytes, at)) {
        // An empty batch of another replica may have ended here, so this one has to start here.
        EmptyBatch.startAt(bytes, at, wanted);
        from = wanted;
      }
      if (BatchFormat.endOffset(bytes, at) - from > MOST_OFFSETS && at > 0) {
        bytes.limit(at);
        break;
      }
      int epoch = BatchFormat.leaderEpoch(bytes, at);
      if (epochs.isEmpty() || epochs.getLast().epoch() != epoch) {
        epochs.add(new EpochHistory.Entry(epoch, Math.max(next, from)));
      }
      next = BatchFormat.endOffset(bytes, at);
      at += (int) BatchFormat.sizeBytes(bytes, at);
    }
    return new BatchSpan(bytes.asReadOnlyBuffer(), from, next, epochs);
  }

  private void checkReadable(long offset) {
    Check.that(
        offset >= body.history().start() && offset <= body.history().end(),
        "read at %d outside of the log (start or end %d)",
        offset,
        offset < body.history().start() ? body.history().start() : body.history().end());
  }

  /**
   * The byte position of the batch that begins at {@code offset}, which must lie in segment {@code
   * index} and below the log's end.
   */
  int boundaryAt(int index, long offset) {
    Segment segment = body.segments.get(index);
    if (offset == segment.base()) {
      return 0;
    }
    int position = body.reading(() -> locate(segment, offset, body.endOf(index)));
    long boundary = firstOffsetAt(segment, position);
    if (boundary != offset) {
      // Throws if the batch is damaged: a changed header may claim offsets that it never had.
      new BatchReader(
              segment.file(), position, segment.sizeBytes(), BatchCheck.ANY_OFFSET, body.history())
          .next();
    }
    Check.that(boundary == offset, "cut to %d within the batch at %d", offset, boundary);
    return position;
  }

  /**
   * The first offset of the batch that holds {@code offset}; at the log's end, {@code offset}
   * itself.
   */
  long batchStart(int index, long offset) {
    Segment segment = body.segments.get(index);
    if (offset == segment.base() || offset == body.history().end()) {
      return offset;
    }
    return body.reading(() -> firstOffsetAt(segment, locate(segment, offset, body.endOf(index))));
  }

  /** The byte position of the batch that holds {@code offset}. */
  private int locate(Segment segment, long offset, long segmentEnd) {
    var cursor =
        new BatchCursor(
            segment.file(), segment.positionBefore(offset, body.settings()), segment.sizeBytes());
    while (cursor.next()) {
      if (cursor.endOffset() > offset) {
        if (cursor.baseOffset() > offset) {
          throw BatchCursor.corrupt(
              segment.file(),
              cursor.position(),
              "offset " + cursor.baseOffset() + " where " + offset + " was looked for");
        }
        return (int) cursor.position();
      }
    }
    throw BatchCursor.corrupt(
        segment.file(), segment.sizeBytes(), "ends before offset " + offset + " of " + segmentEnd);
  }

  /**
   * The byte position after the last batch that ends at or before {@code end}, which lies within
   * the segment.
   */
  private int positionOfEnd(Segment segment, long end, long segmentEnd) {
    if (end <= segment.base()) {
      return 0;
    }
    Optional<RecentAppends.Entry> hit = body.recentAt(end);
    return hit.isPresent() && hit.get().segment() == segment
        ? hit.get().position()
        : locate(segment, end, segmentEnd);
  }

  /**
   * The last batch boundary at or before {@code limit}, but at least the end of the batch at {@code
   * first}.
   */
  private int lastBoundary(Segment segment, int first, long limit, int end) {
    int from = Math.max(first, segment.batchAtOrBefore(limit, body.settings()));
    var cursor = new BatchCursor(segment.file(), from, end);
    int boundary = from;
    while (cursor.next()) {
      if (cursor.nextPosition() > limit && boundary > first) {
        return boundary;
      }
      boundary = (int) cursor.nextPosition();
      if (boundary > limit) {
        return boundary;
      }
    }
    return boundary;
  }

  private static long firstOffsetAt(Segment segment, int position) {
    var cursor = new BatchCursor(segment.file(), position, segment.sizeBytes());
    Check.that(cursor.next(), "no batch where one was found");
    return cursor.baseOffset();
  }

  /** The end offset (exclusive) of the bytes before {@code position}. */
  private long offsetAt(Segment segment, int position, long segmentEnd, long end) {
    if (position == segment.sizeBytes()) {
      return segmentEnd;
    }
    Optional<RecentAppends.Entry> hit = body.recentAt(end);
    if (hit.isPresent() && hit.get().segment() == segment && hit.get().position() == position) {
      return end;
    }
    return firstOffsetAt(segment, position);
  }

  /**
   * The first record below {@code endExclusive} with a timestamp at or after {@code timestampMs}.
   */
  Optional<TimedOffset> firstAtOrAfter(long timestampMs, long endExclusive) {
    return body.reading(() -> new TimeLookup(body).firstAtOrAfter(timestampMs, endExclusive));
  }

  /** The first record with the largest timestamp of all below {@code endExclusive}. */
  Optional<TimedOffset> maxTimestamp(long endExclusive) {
    return body.reading(() -> new TimeLookup(body).largest(endExclusive));
  }
}

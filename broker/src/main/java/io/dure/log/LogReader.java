package io.dure.log;

import io.dure.base.Check;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.BatchCursor;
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
   * is none. Their headers are verified, and so are the checksums of those that this process has
   * not written.
   *
   * @throws io.dure.base.DiskException if they are damaged
   */
  LogSlice read(long offset, int maxBytes, long endExclusive) {
    LogSlice slice = locate(offset, maxBytes, endExclusive);
    body.segments.get(body.indexOf(offset)).readCheck().verify(slice, body.history());
    return slice;
  }

  /** As {@link #read}, but verifies only the headers. */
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
    var cursor = new BatchCursor(slice.file(), slice.position(), end, slice.from());
    while (cursor.next()) {
      if (cursor.nextPosition() - cursor.position() > BatchFormat.HEADER_BYTES) {
        return false;
      }
    }
    return true;
  }

  private static LogSlice lastBatch(LogSlice empty) {
    long end = empty.position() + empty.sizeBytes();
    BatchCursor cursor =
        new BatchCursor(empty.file(), empty.position(), end, empty.from()).seek(empty.end() - 1);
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
    int index = body.indexOf(offset);
    return offset < end
        ? new HeaderWalk(body, index).slice(offset, maxBytes, end)
        : new LogSlice(body.segments.get(index).file(), 0, 0, offset, offset);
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
    BatchCursor batch = body.reading(() -> new HeaderWalk(body, index).seek(offset));
    long boundary = batch.baseOffset();
    if (boundary != offset) {
      // Throws if the batch is damaged: a changed header may claim offsets that it never had.
      batch.verify();
    }
    Check.that(boundary == offset, "cut to %d within the batch at %d", offset, boundary);
    return (int) batch.position();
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
    BatchCursor batch = body.reading(() -> new HeaderWalk(body, index).seek(offset));
    batch.verifyEnd(body.endOf(index));
    return batch.baseOffset();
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

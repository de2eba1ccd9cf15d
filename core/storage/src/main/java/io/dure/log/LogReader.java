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
import io.dure.log.segment.ReadCheck;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Finds batches of a log by offset. Recent batches are {@linkplain Segment#isTrusted trusted}, and
 * only their headers are verified. All others are cold: they come from a {@link BatchLoad}, or from
 * the file if the caller cannot wait for one. Confined to the log's event loop.
 */
final class LogReader {
  /** The maximum number of offsets in one span. A single empty batch may cover many offsets. */
  private static final long MAX_OFFSETS = 1L << 30;

  /** Covers the distance from an index entry to a read, and what its walk reads ahead. */
  private static final int WALK_MARGIN_BYTES = 64 << 10;

  private final LogState logState;

  LogReader(LogState logState) {
    this.logState = logState;
  }

  /**
   * Reads complete batches, starting with the batch that contains {@code offset}. The first batch
   * is returned regardless of its size, followed by as many as fit in {@code maxBytes}. All batches
   * end at or before {@code endExclusive}; the slice is empty if no batch qualifies.
   *
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  LogSlice read(long offset, int maxBytes, long endExclusive) {
    return readUnlessBlocking(offset, maxBytes, endExclusive)
        .orElseGet(() -> {
          LogSlice slice = locate(offset, maxBytes, endExclusive);
          BatchReader.verify(slice, logState.history(), _ -> {});
          return slice;
        });
  }

  /** Returns empty if the batches are not in memory, and the caller cannot wait for a load. */
  private Optional<LogSlice> readUnlessBlocking(long offset, int maxBytes, long endExclusive) {
    checkReadable(offset);
    long end = readableTo(offset, endExclusive);
    if (offset >= end) {
      return Optional.of(LogSlice.emptyAt(offset));
    }
    return logState.readWithIndexRetry(
        () -> recent(offset, maxBytes, end).or(() -> loaded(offset, maxBytes, end)));
  }

  private Optional<LogSlice> recent(long offset, int maxBytes, long end) {
    if (!isRecent(offset, maxBytes)) {
      return Optional.empty();
    }
    Segment segment = segmentOf(offset);
    LogSlice slice = walk(offset).slice(offset, maxBytes, end);
    long sliceEnd = slice.position() + slice.sizeBytes();
    if (slice.sizeBytes() == 0 || !segment.isTrusted(slice.position(), sliceEnd)) {
      return Optional.of(slice).filter(it -> it.sizeBytes() == 0);
    }
    int trustedFrom = segment.readCheck().trustedFrom();
    LongSupplier nowMs = logState.clock();
    long untilMs = nowMs.getAsLong() + ReadCheck.PERIOD_MS;
    return Optional.of(
        logState
            .readMemory
            .map(memory ->
                VerifiedFile.recent(
                    slice,
                    BatchLoad.Source.of(segment, sliceEnd, logState.history(), memory),
                    position -> position >= trustedFrom && nowMs.getAsLong() < untilMs))
            .orElse(slice));
  }

  /** Decides without reading the segment, so a large first batch may still end in cold bytes. */
  private boolean isRecent(long offset, int maxBytes) {
    Segment segment = segmentOf(offset);
    segment.advanceTime(logState.nowMs());
    if (!segment.mayBeTrusted()) {
      return false;
    }
    long from = walk(offset).startBefore(offset).position();
    return segment.isTrusted(from, from + maxBytes + WALK_MARGIN_BYTES);
  }

  private Optional<LogSlice> loaded(long offset, int maxBytes, long end) {
    Optional<LogSlice> slice =
        loads()
            .flatMap(it -> it.find(segmentOf(offset), offset))
            .flatMap(range -> range.read(offset, maxBytes, end));
    if (slice.isEmpty()) {
      requireLoad(offset, maxBytes);
    }
    return slice;
  }

  private void requireLoad(long offset, int maxBytes) {
    if (logState.files.loader().isDeferring()) {
      loads()
          .map(it -> it.plan(segmentOf(offset), walk(offset).startBefore(offset), offset, maxBytes))
          .ifPresent(logState.files.loader()::require);
    }
  }

  /** See {@link PartitionLog#isCold}. */
  boolean isCold(long offset, int maxBytes) {
    return logState.readWithIndexRetry(() -> !isRecent(offset, maxBytes));
  }

  /** See {@link PartitionLog#prepareRead}. */
  void prepare(long offset, int maxBytes) {
    if (logState.damages.stream().noneMatch(it -> it.contains(offset))
        && loads().flatMap(it -> it.find(segmentOf(offset), offset)).isEmpty()
        && isCold(offset, maxBytes)) {
      logState.readWithIndexRetry(() -> {
        requireLoad(offset, maxBytes);
        return true;
      });
    }
  }

  /** Returns the batch that contains {@code offset}, if a load has found it intact. */
  private Optional<LogSlice> loadedBatch(long offset) {
    return loads()
        .flatMap(it -> it.find(segmentOf(offset), offset))
        .flatMap(range -> range.batchOf(offset));
  }

  private Optional<LoadedRanges> loads() {
    return logState.readMemory.map(logState::loads);
  }

  private Segment segmentOf(long offset) {
    return logState.segments.get(logState.indexOf(offset));
  }

  private HeaderWalk walk(long offset) {
    return new HeaderWalk(logState, logState.indexOf(offset));
  }

  /** Like {@link #read}, but blocks, and verifies only the headers. */
  LogSlice locate(long offset, int maxBytes, long endExclusive) {
    checkReadable(offset);
    long end = readableTo(offset, endExclusive);
    return offset < end
        ? logState.readWithIndexRetry(() -> walk(offset).slice(offset, maxBytes, end))
        : LogSlice.emptyAt(offset);
  }

  private long readableTo(long offset, long endExclusive) {
    long end = Math.min(endExclusive, logState.history().end());
    return logState.damagedRanges().readableTo(offset, end);
  }

  /**
   * Like {@link #read}, but copies the bytes to the heap and verifies their checksums. {@code
   * offset} must be the start of a batch or fall within an empty batch, which is then shortened to
   * start at that offset.
   *
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  BatchSpan readSpan(long offset, int maxBytes, long endExclusive) {
    LogSlice slice =
        readUnlessBlocking(offset, maxBytes, endExclusive)
            .orElseGet(() -> locate(offset, maxBytes, endExclusive));
    Check.that(slice.sizeBytes() > 0, "no batches between offsets %d and %d", offset, endExclusive);
    return spanOf(slice, offset, slice.bytes());
  }

  private BatchSpan spanOf(LogSlice slice, long wanted, ByteBuffer bytes) {
    List<EpochHistory.Entry> epochs = new ArrayList<>(1);
    long from = slice.from();
    long next = slice.from();
    int at = 0;
    while (at < bytes.limit()) {
      String flaw = BatchCheck.flaw(bytes, at, bytes.limit() - at, next, logState.history());
      if (!flaw.isEmpty()) {
        throw BatchCursor.corrupt(slice.file(), slice.position() + at, flaw);
      }
      if (next < wanted && EmptyBatch.is(bytes, at)) {
        // An empty batch on another replica may have ended at this offset, so this batch must start
        // here.
        EmptyBatch.startAt(bytes, at, wanted);
        from = wanted;
      }
      if (BatchFormat.endOffset(bytes, at) - from > MAX_OFFSETS && at > 0) {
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
        offset >= logState.history().start() && offset <= logState.history().end(),
        "read offset %d is out of range (the nearest log boundary is %d)",
        offset,
        offset < logState.history().start()
            ? logState.history().start()
            : logState.history().end());
  }

  /**
   * Returns the file position of the batch that starts at {@code offset}, which must be in segment
   * {@code index} and below the log end offset.
   */
  int boundaryAt(int index, long offset) {
    Segment segment = logState.segments.get(index);
    if (offset == segment.base()) {
      return 0;
    }
    BatchCursor batch =
        logState.readWithIndexRetry(() -> new HeaderWalk(logState, index).seek(offset));
    long boundary = batch.baseOffset();
    if (boundary != offset) {
      // Throws if the batch is corrupt, because a corrupt header may report the wrong offsets.
      batch.verify();
    }
    Check.that(
        boundary == offset,
        "cannot truncate to offset %d, which is inside the batch at offset %d",
        offset,
        boundary);
    return (int) batch.position();
  }

  /**
   * Returns the file position of the batch that contains {@code offset} in segment {@code index}.
   */
  long positionOf(int index, long offset) {
    return offset == logState.segments.get(index).base()
        ? 0
        : loadedBatch(offset)
            .map(LogSlice::position)
            .orElseGet(
                () -> logState.readWithIndexRetry(() -> walk(offset).seek(offset)).position());
  }

  /**
   * Returns the base offset of the batch that contains {@code offset}, or {@code offset} itself if
   * it is the log end offset.
   */
  long batchStart(int index, long offset) {
    Segment segment = logState.segments.get(index);
    if (offset == segment.base() || offset == logState.history().end()) {
      return offset;
    }
    Optional<LogSlice> loaded = loadedBatch(offset);
    if (loaded.isPresent()) {
      return loaded.get().from();
    }
    BatchCursor batch =
        logState.readWithIndexRetry(() -> new HeaderWalk(logState, index).seek(offset));
    batch.verifyEnd(logState.endOf(index));
    return batch.baseOffset();
  }
}

package io.dure.log;

import io.dure.log.files.Load;
import io.dure.log.files.ReadMemory;
import io.dure.log.segment.BatchStart;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The ranges of a log that have been loaded, and the choice of the next load. A load covers what
 * its read asks for. For a reader that soon continues where a load has ended, the size doubles up
 * to {@link #MAX_GROWN_BYTES}. Confined to the log's event loop.
 */
final class LoadedRanges {
  private static final int MIN_BYTES = 32 << 10;
  private static final int LOCATING_BYTES = 8 << 10;
  private static final int MAX_GROWN_BYTES = 1 << 20;

  /** A failure that no read has asked for is forgotten after this time. */
  private static final long FAILURE_MS = 1_000;

  private record Key(Segment segment, long offset) {}

  private final LogState logState;
  private final ReadMemory memory;

  /** By their first offset. The thread that reuses the memory of a range removes it. */
  private final NavigableMap<Long, Range> ranges = new ConcurrentSkipListMap<>();

  /** Tells the next load where to begin, even after its memory has been reused. */
  private Optional<Range> lastRead = Optional.empty();

  private Optional<Range> failed = Optional.empty();

  LoadedRanges(LogState logState, ReadMemory memory) {
    this.logState = logState;
    this.memory = memory;
  }

  /**
   * Returns the range that contains {@code offset}, or whose load for it has failed. A range whose
   * memory is about to be reused does not count for a read that can wait for another load.
   */
  Optional<Range> find(Segment segment, long offset) {
    int margin = logState.files.loader().isDeferring() ? memory.capacity() / 8 : 0;
    return failed
        .filter(it -> it.isOf(segment) && it.offset == offset)
        .filter(it -> logState.nowMs() - it.completedMs < FAILURE_MS)
        .or(() ->
            before(segment, offset)
                .filter(it -> offset < it.load.end().offset() && !it.isOutgrown())
                .filter(it -> it.load.ageBytes() < memory.capacity() - margin));
  }

  private Optional<Range> before(Segment segment, long offset) {
    return Optional.ofNullable(ranges.floorEntry(offset))
        .map(Map.Entry::getValue)
        .filter(it -> it.isOf(segment));
  }

  /** Returns the load for a read, which begins at {@code start} unless a later batch is known. */
  Load plan(Segment segment, BatchStart start, long offset, int maxBytes) {
    Optional<Range> previous =
        before(segment, offset - 1)
            .filter(it -> it.isReadTo(offset))
            .or(() -> lastRead.filter(it -> it.isOf(segment) && it.isReadTo(offset)));
    BatchStart from = previous.map(it -> it.readEnd).orElse(start);
    int grownBytes =
        previous
            .filter(it -> it.load.ageBytes() < memory.capacity() / 4)
            .map(it -> 2 * Math.min(MAX_GROWN_BYTES / 2, it.sizeBytes()))
            .orElse(0);
    int bytes =
        Math.min(memory.maxLoadBytes(), Math.max(Math.max(MIN_BYTES, grownBytes), maxBytes));
    long end = segment.endOfLoad(offset, (long) from.position() + bytes, logState.settings());
    // A batch that is larger than a load is first located, and then read once.
    int windowBytes =
        end - from.position() > memory.maxLoadBytes()
            ? Math.min(LOCATING_BYTES, bytes)
            : (int) (end - from.position());
    BatchLoad.Source source = sourceOf(segment, logState.damagedRanges().limit(segment, offset));
    var load = new BatchLoad(source, from, offset, windowBytes, maxBytes);
    // The newest records that were written through the page cache are usually still there.
    boolean isBrief =
        segment == logState.active()
            && from.position() >= source.pageCacheFrom()
            && from.position() + windowBytes >= segment.sizeBytes();
    return new Range(segment, offset, load, isBrief);
  }

  private BatchLoad.Source sourceOf(Segment segment, long limit) {
    return BatchLoad.Source.of(segment, limit, logState.history(), memory);
  }

  /** A load of the log, and then its result. */
  final class Range implements Load {
    private final Segment segment;
    private final int changes;
    private final int segmentBytes;
    private final long offset;
    private final BatchLoad load;
    private final boolean isBrief;
    private long completedMs;
    private boolean isRead;

    /** The end of the last slice, at which its reader will continue. */
    private BatchStart readEnd;

    private Range(Segment segment, long offset, BatchLoad load, boolean isBrief) {
      this.segment = segment;
      this.changes = segment.changes();
      this.segmentBytes = segment.sizeBytes();
      this.offset = offset;
      this.load = load;
      this.isBrief = isBrief;
      this.readEnd = load.start();
    }

    @Override
    public Object key() {
      return new Key(segment, offset);
    }

    @Override
    public boolean isBrief() {
      return isBrief;
    }

    @Override
    public boolean step() {
      return load.step();
    }

    @Override
    public void complete() {
      if (load.failure().isPresent()) {
        completedMs = logState.nowMs();
        failed = Optional.of(this);
        return;
      }
      long first = load.start().offset();
      ranges.subMap(first, true, offset, true).clear(); // they would hide this one
      ranges.put(first, this);
      load.whenReused(() -> ranges.remove(first, this));
    }

    @Override
    public void release() {
      load.release();
    }

    private boolean isOf(Segment current) {
      return segment == current && changes == current.changes();
    }

    private boolean isReadTo(long next) {
      return isRead && readEnd.offset() == next;
    }

    private int sizeBytes() {
      return load.end().position() - load.start().position();
    }

    /** A fetch that waits for its minimum size reads again, and must then get the new batches. */
    private boolean isOutgrown() {
      return isRead && readEnd.position() == segmentBytes && segment.sizeBytes() > segmentBytes;
    }

    Optional<LogSlice> batchOf(long wanted) {
      return load.slice(wanted, 0, Long.MAX_VALUE);
    }

    /** Like {@link LogReader#read}. Empty if the memory has just been reused. */
    Optional<LogSlice> read(long wanted, int maxBytes, long endExclusive) {
      if (load.failure().isPresent()) {
        failed = Optional.empty();
        if (load.isLocated()) {
          logState.files.onIndexUsed(() -> false);
        } else {
          var _ = segment.startBefore(offset, logState.settings()); // the index may be the cause
        }
        throw load.failure().get();
      }
      Optional<LogSlice> slice = load.slice(wanted, maxBytes, endExclusive);
      if (slice.isEmpty() || slice.get().sizeBytes() == 0) {
        return slice;
      }
      isRead = true;
      lastRead = Optional.of(this);
      readEnd = BatchStart.of(slice.get().position() + slice.get().sizeBytes(), slice.get().end());
      return slice.map(it -> VerifiedFile.loaded(it, sourceOf(segment, readEnd.position()), load));
    }
  }
}

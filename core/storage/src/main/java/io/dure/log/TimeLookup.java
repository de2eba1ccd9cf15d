package io.dure.log;

import io.dure.base.DiskFile;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.IndexSearch;
import io.dure.log.segment.Segment;
import io.dure.log.segment.SegmentScan;
import io.dure.log.segment.TimedOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * One search for a record by timestamp. The largest timestamps select a segment, and a load then
 * finds a position in its time index and walks the headers from there. The lookup remembers the
 * results of its loads, so it can be repeated after each. Confined to the log's event loop.
 */
public final class TimeLookup {
  /** The timestamp that stands for the largest one in a {@link Part}. */
  private static final long LARGEST = Long.MIN_VALUE;

  private record Part(Segment segment, long start, long timestampMs) {}

  private final LogState log;
  private final long end;
  private final Map<Part, Optional<TimedOffset>> results = new HashMap<>();

  TimeLookup(LogState log, long end) {
    this.log = log;
    this.end = end;
  }

  /** Returns the first record with a timestamp at or after {@code timestampMs}. */
  public Optional<TimedOffset> firstAtOrAfter(long timestampMs) {
    for (int i = log.indexOf(log.visibleStart()); isSearched(i); i++) {
      Part part = partOf(i, timestampMs);
      if (largestOf(part).timestampMs() >= timestampMs) {
        Optional<TimedOffset> found = resultOf(part, FirstScan::new);
        if (found.isPresent()) {
          return found.filter(it -> it.offset() < end);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the first record with the largest timestamp. The most promising segment is read until
   * that is one that has been read, because its newest record may be deleted or uncommitted.
   */
  public Optional<TimedOffset> largest() {
    while (true) {
      Optional<Part> best = Optional.empty();
      long bestMs = -1;
      for (int i = log.indexOf(log.visibleStart()); isSearched(i); i++) {
        Part part = partOf(i, LARGEST);
        long boundMs =
            results
                .getOrDefault(part, Optional.of(largestOf(part)))
                .orElse(Segment.NO_TIME)
                .timestampMs();
        if (boundMs > bestMs) {
          best = Optional.of(part);
          bestMs = boundMs;
        }
      }
      boolean isFinal = best.map(results::containsKey).orElse(true);
      Optional<TimedOffset> found = best.flatMap(it -> resultOf(it, NewestScan::new));
      if (isFinal) {
        return found;
      }
    }
  }

  private boolean isSearched(int index) {
    return index < log.segments.size()
        && Math.max(log.visibleStart(), log.segments.get(index).base())
            < Math.min(end, log.endOf(index));
  }

  private Part partOf(int index, long timestampMs) {
    Segment segment = log.segments.get(index);
    return new Part(segment, Math.max(log.visibleStart(), segment.base()), timestampMs);
  }

  private TimedOffset largestOf(Part part) {
    return part.segment().summary().largest(log.settings());
  }

  private Optional<TimedOffset> resultOf(Part part, BiFunction<Part, IndexSearch, Scan> scan) {
    return log.readWithIndexRetry(() -> {
      if (!results.containsKey(part)) {
        log.files.loader().require(scan.apply(part, part.segment().indexes().view(log.settings())));
      }
      return Objects.requireNonNull(results.get(part));
    });
  }

  private abstract class Scan extends SegmentScan {
    final Part part;
    final IndexSearch indexes;
    final BatchTimes records;
    Optional<TimedOffset> found = Optional.empty();
    private final long segmentEnd = log.endOf(log.indexOf(segment.base()));

    Scan(Part part, IndexSearch indexes) {
      super(part.segment(), List.of(TimeLookup.this, part));
      this.part = part;
      this.indexes = indexes;
      this.records = new BatchTimes(part.start());
    }

    @Override
    protected void end(BatchCursor cursor, DiskFile file, boolean isExhausted) {
      if (isExhausted) {
        cursor.verifyEnd(segmentEnd); // a corrupt length must not hide the rest of the segment
      }
    }

    @Override
    protected void apply() {
      results.put(part, found);
      records.unreadable().ifPresent(it -> log.unreadable(it.offset(), it.reason()));
    }
  }

  private final class FirstScan extends Scan {
    private long indexed;

    FirstScan(Part part, IndexSearch indexes) {
      super(part, indexes);
    }

    @Override
    protected BatchCursor begin(DiskFile file) {
      indexed = indexes.offsetBefore(part.timestampMs());
      return indexes.cursorBefore(Math.max(part.start(), indexed), file, sizeBytes);
    }

    @Override
    protected boolean visit(BatchCursor batch, DiskFile file) {
      if (batch.baseOffset() >= end) {
        return false;
      }
      boolean matches = batch.maxTimestamp() >= part.timestampMs();
      if (matches && indexed > segment.base() && batch.baseOffset() <= indexed) {
        // The time index has no checksum. The lookup is repeated with a rebuilt index.
        throw BatchCursor.corrupt(
            file, batch.position(), "the timestamp contradicts the time index");
      }
      if (matches && batch.endOffset() > part.start() && !BatchTimes.isEmpty(batch)) {
        found = records.firstOf(file, batch, part.timestampMs());
      } else {
        batch.verifyIfNearStart(); // a corrupt timestamp or record count would hide the batch
      }
      return found.isEmpty();
    }
  }

  /** Starts at the newest batch that is known, unless its records have been removed. */
  private final class NewestScan extends Scan {
    private final TimedOffset largest = largestOf(part);
    private final boolean hasAllTimes = segment.indexes().hasAllTimes();
    private TimedOffset best = Segment.NO_TIME;

    NewestScan(Part part, IndexSearch indexes) {
      super(part, indexes);
    }

    @Override
    protected BatchCursor begin(DiskFile file) {
      TimedOffset known = largest.offset() < end ? largest : indexes.lastTimeBelow(end);
      if (known.offset() >= part.start()) {
        BatchCursor batch = indexes.batchOf(known, file, sizeBytes);
        if (batch.baseOffset() >= part.start() && !BatchTimes.isEmpty(batch)) {
          best = known;
          boolean skips = hasAllTimes && !known.equals(largest);
          return indexes.cursorBefore(skips ? end - 1 : known.offset(), file, sizeBytes);
        }
      }
      return indexes.cursorBefore(part.start(), file, sizeBytes);
    }

    @Override
    protected boolean visit(BatchCursor batch, DiskFile file) {
      batch.verifyIfNearStart();
      if (batch.endOffset() > end) {
        return false;
      }
      if (batch.endOffset() > part.start()
          && batch.maxTimestamp() > best.timestampMs()
          && !BatchTimes.isEmpty(batch)) {
        TimedOffset newest =
            batch.baseOffset() < part.start()
                ? records.newestRetained(file, batch)
                : batch.larger(best);
        best = newest.timestampMs() > best.timestampMs() ? newest : best;
      }
      return best.timestampMs() < largest.timestampMs();
    }

    @Override
    protected void end(BatchCursor cursor, DiskFile file, boolean isExhausted) {
      super.end(cursor, file, isExhausted);
      if (best.timestampMs() >= 0) {
        found =
            records.firstOf(
                file,
                indexes.cursorBefore(best.offset(), file, sizeBytes).seek(best.offset()),
                best.timestampMs());
      }
    }
  }
}

package io.dure.log;

import io.dure.base.DiskFile;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.IndexSearch;
import io.dure.log.segment.Segment;
import io.dure.log.segment.SegmentScan;
import io.dure.log.segment.TimedOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * One search for a record by timestamp. The largest timestamps select a segment, and a load then
 * finds a position in its time index and walks the headers from there. The lookup remembers the
 * results of its loads, so it can be repeated after each. Confined to the log's event loop.
 */
public final class TimeLookup {
  /** The largest timestamp is best, and then the lowest offset. */
  private static final Comparator<TimedOffset> BETTER_FIRST =
      Comparator.comparingLong(TimedOffset::timestampMs)
          .reversed()
          .thenComparingLong(TimedOffset::offset);

  /** The visible records of a segment, which begin at {@code start}. */
  private record Part(Segment segment, long start) {}

  /** The subject of one load. */
  private sealed interface Search {
    Part part();
  }

  private record First(Part part, long timestampMs) implements Search {}

  private record Newest(Part part) implements Search {}

  private final LogState log;
  private final long end;
  private final Map<Search, Optional<TimedOffset>> results = new HashMap<>();

  TimeLookup(LogState log, long end) {
    this.log = log;
    this.end = end;
  }

  /** Returns the first record with a timestamp at or after {@code timestampMs}. */
  public Optional<TimedOffset> firstAtOrAfter(long timestampMs) {
    for (Part part : parts()) {
      if (largestOf(part).timestampMs() >= timestampMs) {
        Optional<TimedOffset> found = resultOf(new First(part, timestampMs));
        if (found.isPresent()) {
          return found.filter(it -> it.offset() < end);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the first record with the largest timestamp. A segment's summary is only an upper
   * bound, because its newest record may be deleted or uncommitted. The segments are therefore read
   * in the order of their bounds, until none can have a better record.
   */
  public Optional<TimedOffset> largest() {
    List<Part> candidates = parts();
    candidates.sort(Comparator.comparing(this::boundOf, BETTER_FIRST));
    TimedOffset best = Segment.NO_TIME;
    for (Part part : candidates) {
      if (!isBetter(boundOf(part), best)) {
        break;
      }
      TimedOffset found = resultOf(new Newest(part)).orElse(Segment.NO_TIME);
      best = isBetter(found, best) ? found : best;
    }
    return Optional.of(best).filter(it -> it.timestampMs() >= 0);
  }

  /** Returns the best result that a part may have. */
  private TimedOffset boundOf(Part part) {
    return new TimedOffset(part.start(), largestOf(part).timestampMs());
  }

  private static boolean isBetter(TimedOffset one, TimedOffset other) {
    return one.timestampMs() >= 0 && BETTER_FIRST.compare(one, other) < 0;
  }

  /** Returns the parts that have visible records before the end, in the order of their offsets. */
  private List<Part> parts() {
    List<Part> parts = new ArrayList<>();
    for (int i = log.indexOf(log.visibleStart()); isSearched(i); i++) {
      Segment segment = log.segments.get(i);
      parts.add(new Part(segment, Math.max(log.visibleStart(), segment.base())));
    }
    return parts;
  }

  private boolean isSearched(int index) {
    return index < log.segments.size()
        && Math.max(log.visibleStart(), log.segments.get(index).base())
            < Math.min(end, log.endOf(index));
  }

  private TimedOffset largestOf(Part part) {
    return part.segment().summary().largest(log.settings());
  }

  private Optional<TimedOffset> resultOf(Search search) {
    return log.readWithIndexRetry(() -> {
      if (!results.containsKey(search)) {
        // Before the scan is created, because this may rebuild the indexes.
        IndexSearch indexes = search.part().segment().indexes().view(log.settings());
        log.files
            .loader()
            .require(
                switch (search) {
                  case First first -> new FirstScan(first, indexes);
                  case Newest newest -> new NewestScan(newest, indexes);
                });
      }
      return Objects.requireNonNull(results.get(search));
    });
  }

  private abstract class Scan extends SegmentScan {
    private final Search search;
    final Part part;
    final IndexSearch indexes;
    final BatchTimes records;
    Optional<TimedOffset> found = Optional.empty();
    private final long segmentEnd = log.endOf(log.indexOf(segment.base()));

    Scan(Search search, IndexSearch indexes) {
      super(search.part().segment(), List.of(TimeLookup.this, search));
      this.search = search;
      this.part = search.part();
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
      results.put(search, found);
      records.unreadable().ifPresent(it -> log.unreadable(it.offset(), it.reason()));
    }
  }

  private final class FirstScan extends Scan {
    private final long timestampMs;
    private long indexed;

    FirstScan(First search, IndexSearch indexes) {
      super(search, indexes);
      this.timestampMs = search.timestampMs();
    }

    @Override
    protected BatchCursor begin(DiskFile file) {
      indexed = indexes.offsetBefore(timestampMs);
      return indexes.cursorBefore(Math.max(part.start(), indexed), file, sizeBytes);
    }

    @Override
    protected boolean visit(BatchCursor batch, DiskFile file) {
      if (batch.baseOffset() >= end) {
        return false;
      }
      boolean matches = batch.maxTimestamp() >= timestampMs;
      if (matches && indexed > segment.base() && batch.baseOffset() <= indexed) {
        // The time index has no checksum. The lookup is repeated with a rebuilt index.
        throw BatchCursor.corrupt(
            file, batch.position(), "the timestamp contradicts the time index");
      }
      if (matches && batch.endOffset() > part.start() && !BatchTimes.isEmpty(batch)) {
        found = records.firstOf(file, batch, timestampMs);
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

    NewestScan(Newest search, IndexSearch indexes) {
      super(search, indexes);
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

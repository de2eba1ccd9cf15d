package io.dure.log.segment;

import io.dure.base.DiskFile;
import io.dure.log.format.EmptyBatch;
import io.dure.log.settings.LogSettings;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The timestamps by which retention, compaction and lookups judge a segment without reading it.
 * Those that the recovery point does not have are loaded on their first use. Confined to the log's
 * event loop.
 *
 * <p>Such a load walks the segment from its last time entry, because the time index may have lost
 * its end; without timestamps, it walks the whole segment.
 */
public final class SegmentSummary {
  /**
   * What the start and the attributes of a closed segment's file show.
   *
   * @param firstMs the timestamp of the first batch that has one, or -1
   * @param isGap whether all batches only stand for removed offsets
   */
  public record Head(long firstMs, boolean isGap, long modifiedMs) {}

  private final Segment segment;
  private long firstMs;
  private @Nullable TimedOffset largest;
  private Optional<Head> head = Optional.empty();

  SegmentSummary(Segment segment, long firstMs, Optional<TimedOffset> largest) {
    this.segment = segment;
    this.firstMs = firstMs;
    this.largest = largest.orElse(null);
  }

  /** Returns the first timestamp of a segment that this process has appended to, or -1. */
  public long firstMs() {
    return firstMs;
  }

  Optional<TimedOffset> knownLargest() {
    return Optional.ofNullable(largest);
  }

  /** Adds a batch, and returns the largest timestamp so far. */
  TimedOffset add(long lastOffset, long timestampMs) {
    firstMs = firstMs < 0 ? timestampMs : firstMs;
    if (largest == null || timestampMs > largest.timestampMs()) {
      largest = new TimedOffset(lastOffset, timestampMs);
    }
    return largest;
  }

  /**
   * Returns the largest timestamp with the last offset of the first batch that has it, or {@link
   * Segment#NO_TIME}.
   */
  public TimedOffset largest(LogSettings settings) {
    if (largest == null) {
      findLargest(settings);
    }
    return Objects.requireNonNull(largest);
  }

  private void findLargest(LogSettings settings) {
    segment
        .files()
        .readWithIndexRetry(() -> {
          var scan = new LargestScan(segment.indexes().view(settings));
          segment.files().loader().require(scan);
          return scan;
        });
  }

  /** Called after the segment and its indexes have been truncated to {@code end}. */
  void truncate(long end, LogSettings settings) {
    firstMs = segment.sizeBytes() == 0 ? -1 : firstMs;
    head = Optional.empty();
    if (largest == null || largest.offset() >= end) {
      findLargest(settings);
    }
  }

  public Head head(LogSettings settings) {
    if (head.isEmpty()) {
      segment.files().loader().require(new HeadScan(largest(settings).timestampMs() >= 0));
    }
    return head.orElseThrow();
  }

  /** Verifies the last time entry, and reads the headers that the time index may not reflect. */
  private final class LargestScan extends SegmentScan {
    private final IndexSearch indexes;
    private final boolean hasAllTimes = segment.indexes().hasAllTimes();
    private TimedOffset best = Segment.NO_TIME;

    LargestScan(IndexSearch indexes) {
      super(SegmentSummary.this.segment, LargestScan.class);
      this.indexes = indexes;
    }

    @Override
    protected BatchCursor begin(DiskFile file) {
      best = indexes.lastTimeBelow(Long.MAX_VALUE);
      BatchCursor cursor =
          best.timestampMs() < 0 ? super.begin(file) : indexes.batchOf(best, file, sizeBytes);
      return hasAllTimes ? indexes.cursorBefore(Long.MAX_VALUE, file, sizeBytes) : cursor;
    }

    @Override
    protected boolean visit(BatchCursor batch, DiskFile file) {
      batch.verifyIfNearStart();
      best = batch.larger(best);
      return true;
    }

    @Override
    protected void apply() {
      largest = best;
      segment.releaseIndexesIfUnused();
    }
  }

  private final class HeadScan extends SegmentScan {
    private final boolean hasTimestamps;
    private long foundMs = -1;
    private boolean isGap = true;
    private long modifiedMs;

    HeadScan(boolean hasTimestamps) {
      super(SegmentSummary.this.segment, HeadScan.class);
      this.hasTimestamps = hasTimestamps;
    }

    @Override
    protected boolean visit(BatchCursor batch, DiskFile file) {
      foundMs = foundMs < 0 ? batch.maxTimestamp() : foundMs;
      isGap &= EmptyBatch.is(batch.header(), batch.headerAt());
      return isGap || (hasTimestamps && foundMs < 0);
    }

    @Override
    protected void end(BatchCursor cursor, DiskFile file, boolean isExhausted) {
      modifiedMs = segment.files().disk().modifiedMs(segment.path());
    }

    @Override
    protected void apply() {
      head = Optional.of(new Head(foundMs, isGap, modifiedMs));
    }
  }
}

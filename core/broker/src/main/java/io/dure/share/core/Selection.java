package io.dure.share.core;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The records that one fetch is about to acquire. The host looks up the batch of each {@link
 * #nextOffset} and passes its bounds to {@link #take}, until it has enough bytes. It then calls
 * {@link SharePartition#acquire}, before any other method of the share-partition.
 *
 * <p>A worker that fails on one record often fails all records that it holds, by crashing or by
 * releasing its poll. Records that have used half of their deliveries are therefore delivered apart
 * from others, in halves, and finally alone.
 */
public final class Selection {
  /**
   * With a high delivery limit, crashes make a record suspect sooner than releases, which may be
   * due to the outage of a service.
   */
  private static final int MAX_CRASHES_TOGETHER = 5;

  final List<PendingRecord> records = new ArrayList<>();

  private final Window window;
  private final int deliveryLimit;
  private final int rangeRecords;
  private final List<AcquiredRange> ranges = new ArrayList<>();
  private int maxRecords;
  private boolean completesBatch;
  private boolean isIsolating;
  private boolean isClosed;
  private long position;

  /** The index of the first record that is not in {@link #ranges} yet. */
  private int rangeStart;

  /**
   * @param from the offset at which the search for available records begins
   * @param completesBatch whether {@code maxRecords} may be exceeded up to the end of a batch
   * @param rangeRecords the size from which a range ends at the next batch boundary
   */
  Selection(
      Window window,
      long from,
      int deliveryLimit,
      int maxRecords,
      boolean completesBatch,
      int rangeRecords) {
    this.window = window;
    this.position = from;
    this.deliveryLimit = deliveryLimit;
    this.maxRecords = maxRecords;
    this.completesBatch = completesBatch;
    this.rangeRecords = rangeRecords;
  }

  /** Returns the offset of the next record, or empty if the selection is complete. */
  public OptionalLong nextOffset() {
    PendingRecord next =
        isClosed || records.size() >= maxRecords ? null : window.records.nextAvailable(position);
    return next == null ? OptionalLong.empty() : OptionalLong.of(next.offset());
  }

  /**
   * Selects available records of the batch from {@code from} (inclusive) to {@code end}
   * (exclusive), which is the first batch with records that ends after {@link #nextOffset}. Returns
   * whether it selected any.
   */
  public boolean take(long from, long end) {
    int before = records.size();
    if (before - rangeStart >= rangeRecords) {
      endRange();
    }
    PendingRecord next = window.records.nextAvailable(position);
    while (next != null && next.offset() < end && !isClosed) {
      if (next.offset() < from) {
        // Compaction has removed the record since it was scanned.
        window.completeAsDeleted(next);
      } else if (admits(next)) {
        add(next);
      } else {
        isClosed = true;
      }
      next = window.records.nextAvailable(next);
    }
    position = end;
    return records.size() > before;
  }

  /**
   * Sets available records aside, because the log cannot provide them now. They are available again
   * by {@code untilMs}, a wall-clock time.
   *
   * @param to the offset (exclusive) up to which this concerns all records
   * @param onlyRun whether it ends with the consecutive offsets from {@link #nextOffset} on
   */
  public void postpone(long to, boolean onlyRun, long untilMs) {
    PendingRecord next = window.records.nextAvailable(position);
    while (next != null && next.offset() < to) {
      window.records.delay(next, untilMs);
      position = next.offset() + 1;
      next = window.records.nextAvailable(position);
      if (onlyRun && next != null && next.offset() > position) {
        return;
      }
    }
  }

  private boolean admits(PendingRecord record) {
    int mostTogether =
        record.is(PendingRecord.Flag.UNANSWERED) ? MAX_CRASHES_TOGETHER : Integer.MAX_VALUE;
    int halvings = 1 + record.failures() - Math.clamp((deliveryLimit + 1) / 2, 2, mostTogether);
    boolean isSuspect = halvings > 0;
    boolean isLastDelivery = isSuspect && record.failures() >= deliveryLimit - 1;
    if (records.isEmpty()) {
      if (isSuspect) {
        isIsolating = true;
        completesBatch = false;
        // The size is not stored or shelved.
        int half =
            record.lastDeliverySize() > 0
                ? record.lastDeliverySize() / 2
                : maxRecords >> Math.min(halvings, Integer.SIZE - 1);
        maxRecords = isLastDelivery ? 1 : Math.clamp(half, 1, maxRecords);
      }
      return true;
    }
    return isSuspect == isIsolating
        && !isLastDelivery
        && (completesBatch || records.size() < maxRecords);
  }

  private void add(PendingRecord record) {
    if (!records.isEmpty()
        && (record.offset() != records.getLast().offset() + 1
            || record.failures() != records.getLast().failures())) {
      endRange();
    }
    records.add(record);
  }

  private void endRange() {
    if (rangeStart < records.size()) {
      PendingRecord first = records.get(rangeStart);
      ranges.add(
          new AcquiredRange(first.offset(), records.getLast().offset(), first.failures() + 1));
      rangeStart = records.size();
    }
  }

  /** Returns the number of selected records. */
  public int size() {
    return records.size();
  }

  /** Returns the offsets of the last {@code count} selected records. */
  public long[] lastOffsets(int count) {
    return records.subList(records.size() - count, records.size()).stream()
        .mapToLong(PendingRecord::offset)
        .toArray();
  }

  /** Returns whether the records are suspect, so that the member must not hold any others. */
  public boolean isIsolating() {
    return isIsolating;
  }

  public boolean isEmpty() {
    return records.isEmpty();
  }

  /** Returns the selected records in ascending order. */
  public List<AcquiredRange> ranges() {
    endRange();
    return List.copyOf(ranges);
  }
}

package io.dure.log.segment;

import io.dure.base.DiskFile;
import io.dure.log.index.IndexField;
import io.dure.log.index.IndexPage;
import io.dure.log.index.IndexReader;

/**
 * Searches the sparse indexes of a segment. The offset index has an entry for a batch every few
 * KiB. With each, the time index gets one if the largest timestamp has increased.
 */
public record IndexSearch(long base, IndexReader offsets, IndexReader times) {
  /** Returns a batch at or before the batch that contains {@code offset}. */
  BatchStart startBefore(long offset) {
    if (offset > base) {
      IndexPage page = offsets.pageOf(IndexField.OFFSET, offset - base);
      int entry = page.floor(IndexField.OFFSET, offset - base);
      if (entry >= 0) {
        int position = (int) page.get(IndexField.POSITION, entry);
        return new BatchStart(position, base + page.get(IndexField.OFFSET, entry), true);
      }
    }
    return BatchStart.of(0, base);
  }

  /**
   * Returns the last entry's position up to {@code wantedEnd}, but at least one after the batch
   * that contains {@code offset}. Returns {@code wantedEnd} if that entry is in another page.
   */
  long endOfLoad(long offset, long wantedEnd) {
    IndexPage page = offsets.pageOf(IndexField.OFFSET, offset - base);
    int afterBatch = page.floor(IndexField.OFFSET, offset - base) + 2;
    int entry = Math.max(afterBatch, page.floor(IndexField.POSITION, wantedEnd));
    return entry + 1 < page.end() ? page.get(IndexField.POSITION, entry) : wantedEnd;
  }

  /** Returns a cursor that starts at {@link #startBefore}. */
  public BatchCursor cursorBefore(long offset, DiskFile batches, int sizeBytes) {
    return BatchCursor.at(batches, startBefore(offset), sizeBytes);
  }

  /** Returns an offset before which no record has a timestamp at or after {@code timestampMs}. */
  public long offsetBefore(long timestampMs) {
    return Math.max(base, timeEntry(IndexField.TIMESTAMP, Math.max(timestampMs, 0) - 1).offset());
  }

  /**
   * Returns the last time entry whose batch ends at or before {@code endOffset}, or {@link
   * Segment#NO_TIME}.
   */
  public TimedOffset lastTimeBelow(long endOffset) {
    return timeEntry(IndexField.TIMESTAMP_OFFSET, endOffset - 1 - base);
  }

  private TimedOffset timeEntry(IndexField field, long wanted) {
    IndexPage page = times.pageOf(field, wanted);
    int entry = page.floor(field, wanted);
    return entry < 0
        ? Segment.NO_TIME
        : new TimedOffset(
            base + page.get(IndexField.TIMESTAMP_OFFSET, entry),
            page.get(IndexField.TIMESTAMP, entry));
  }

  /**
   * Returns a cursor at the batch of a time entry. The index has no checksum, so both are compared.
   */
  public BatchCursor batchOf(TimedOffset entry, DiskFile batches, int sizeBytes) {
    BatchCursor cursor = cursorBefore(entry.offset(), batches, sizeBytes).seek(entry.offset());
    if (cursor.endOffset() - 1 != entry.offset() || cursor.maxTimestamp() != entry.timestampMs()) {
      throw BatchCursor.corrupt(
          batches, cursor.position(), "the timestamp contradicts the time index");
    }
    cursor.verifyIfNearStart();
    return cursor;
  }
}

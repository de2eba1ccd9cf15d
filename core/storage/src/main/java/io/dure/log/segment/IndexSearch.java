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
  private static final int USUAL_MAX_BATCH_BYTES = 1 << 20;

  /** Returns the position of a batch at or before the batch that contains {@code offset}. */
  int positionBefore(long offset) {
    IndexPage page = offsets.pageOf(IndexField.OFFSET, offset - base);
    int entry = page.floor(IndexField.OFFSET, offset - base);
    return entry < 0 ? 0 : (int) page.get(IndexField.POSITION, entry);
  }

  /**
   * Returns a position that a read does not pass: its first batch starts at or before the next
   * entry, and ends at or before the one after it. Entries that are not in the page are estimated.
   */
  long endOfRead(long offset, int maxBytes, int intervalBytes) {
    IndexPage page = offsets.pageOf(IndexField.OFFSET, offset - base);
    int entry = page.floor(IndexField.OFFSET, offset - base);
    if (entry + 2 >= page.end()) {
      long last = page.end() == 0 ? 0 : page.get(IndexField.POSITION, page.end() - 1);
      return last + intervalBytes + Math.max(maxBytes, USUAL_MAX_BATCH_BYTES);
    }
    return Math.max(
        page.get(IndexField.POSITION, entry + 1) + maxBytes,
        page.get(IndexField.POSITION, entry + 2));
  }

  /**
   * Returns a cursor that starts at {@link #positionBefore}, where the index entry provides the
   * expected offset.
   */
  public BatchCursor cursorBefore(long offset, DiskFile batches, int sizeBytes) {
    if (offset > base) {
      IndexPage page = offsets.pageOf(IndexField.OFFSET, offset - base);
      int entry = page.floor(IndexField.OFFSET, offset - base);
      if (entry >= 0) {
        return BatchCursor.atIndexEntry(
            batches,
            page.get(IndexField.POSITION, entry),
            sizeBytes,
            base + page.get(IndexField.OFFSET, entry));
      }
    }
    return new BatchCursor(batches, 0, sizeBytes, base);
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

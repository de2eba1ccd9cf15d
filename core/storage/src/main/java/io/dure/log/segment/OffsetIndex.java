package io.dure.log.segment;

import io.dure.base.DiskFile;

/**
 * A segment's sparse index from offsets to file positions, in Kafka's format. Each 8-byte entry
 * contains the offset of a batch's last record relative to the segment's base offset, and the
 * position of that batch.
 */
final class OffsetIndex {
  static final int ENTRY_BYTES = 8;
  private static final int OFFSET = 0;
  private static final int POSITION = 4;

  private final long base;
  final IndexEntries entries = new IndexEntries(ENTRY_BYTES);

  OffsetIndex(long base) {
    this.base = base;
  }

  void add(long lastOffset, int position) {
    entries.append().putInt((int) (lastOffset - base)).putInt(position);
  }

  /**
   * Returns the position from which to scan: that of a batch at or before the batch that contains
   * {@code offset}.
   */
  int positionBefore(long offset) {
    int i = lastAtOrBelow(offset);
    return i < 0 ? 0 : entries.intAt(i, POSITION);
  }

  /**
   * Returns a cursor that starts at {@link #positionBefore}, where the index entry provides the
   * expected offset.
   */
  BatchCursor cursorBefore(long offset, DiskFile batches, int sizeBytes) {
    int i = lastAtOrBelow(offset);
    return i < 0
        ? new BatchCursor(batches, 0, sizeBytes, base)
        : BatchCursor.atIndexEntry(
            batches, entries.intAt(i, POSITION), sizeBytes, base + entries.intAt(i, OFFSET));
  }

  private int lastAtOrBelow(long offset) {
    return entries.lastAtOrBelow(i -> entries.intAt(i, OFFSET), offset - base);
  }

  /**
   * Returns the position of the last entry, or 0 if the index is empty. Later batches may not be
   * indexed.
   */
  int lastPosition() {
    return entries.count() == 0 ? 0 : entries.intAt(entries.count() - 1, POSITION);
  }

  void truncate(long endOffset) {
    entries.truncate(lastAtOrBelow(endOffset - 1) + 1);
  }

  /** Returns whether both fields of the entries ascend, and the positions are in the segment. */
  static boolean isValid(IndexEntries read, long segmentBytes) {
    return read.ascends(i -> read.intAt(i, OFFSET))
        && read.ascends(i -> read.intAt(i, POSITION))
        && (read.count() == 0 || read.intAt(read.count() - 1, POSITION) < segmentBytes);
  }
}

package io.dure.log.segment;

/**
 * A segment's sparse time index, in Kafka's format. Each 12-byte entry contains the largest
 * timestamp so far and the last offset of the batch that has it, relative to the segment's base
 * offset. Both increase monotonically.
 */
final class TimeIndex {
  static final int ENTRY_BYTES = 12;
  private static final int TIMESTAMP = 0;
  private static final int OFFSET = 8;

  private final long base;
  final IndexEntries entries = new IndexEntries(ENTRY_BYTES);

  TimeIndex(long base) {
    this.base = base;
  }

  /** Adds an entry if its timestamp is larger than that of the last entry. */
  void add(TimedOffset largest) {
    if (largest.timestampMs() > (entries.count() == 0 ? -1 : timestamp(entries.count() - 1))) {
      entries.append().putLong(largest.timestampMs()).putInt((int) (largest.offset() - base));
    }
  }

  /** Returns an offset before which no record has a timestamp at or after {@code timestampMs}. */
  long offsetBefore(long timestampMs) {
    int below = entries.lastAtOrBelow(this::timestamp, Math.max(timestampMs, 0) - 1);
    return below < 0 ? base : offset(below);
  }

  /**
   * Returns the last entry whose batch ends at or before {@code endOffset}. The timestamp is -1 if
   * there is no such entry.
   */
  TimedOffset lastBelow(long endOffset) {
    int last = entries.lastAtOrBelow(this::offset, endOffset - 1);
    return last < 0 ? Segment.NO_TIME : new TimedOffset(offset(last), timestamp(last));
  }

  void truncate(long endOffset) {
    entries.truncate(entries.lastAtOrBelow(this::offset, endOffset - 1) + 1);
  }

  static boolean isValid(IndexEntries read) {
    return read.ascends(i -> read.longAt(i, TIMESTAMP)) && read.ascends(i -> read.intAt(i, OFFSET));
  }

  private long timestamp(int entry) {
    return entries.longAt(entry, TIMESTAMP);
  }

  private long offset(int entry) {
    return base + entries.intAt(entry, OFFSET);
  }
}

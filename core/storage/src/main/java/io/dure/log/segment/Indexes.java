package io.dure.log.segment;

import io.dure.log.index.IndexField;
import io.dure.log.index.IndexFile;
import io.dure.log.index.IndexKind;
import io.dure.log.index.IndexPage;
import io.dure.log.index.LogFiles;
import io.dure.log.settings.LogSettings;
import java.util.function.Consumer;

/** The offset index and the time index of one segment, which are written together. */
record Indexes(long base, IndexFile offsets, IndexFile times) {
  /**
   * A dense index is written in smaller portions, because thousands of logs would otherwise each
   * hold a page after a few KiB of records.
   */
  private static final int INTERVAL_BYTES_PER_UNWRITTEN = 8;

  private static final int MIN_UNWRITTEN = 16;
  private static final int MAX_UNWRITTEN = 500;

  static Indexes empty(LogFiles files, long base, String staging) {
    return new Indexes(
        base,
        new IndexFile(files, IndexKind.OFFSETS, base, staging, 0),
        new IndexFile(files, IndexKind.TIMES, base, staging, 0));
  }

  /** Returns a search for the event loop, which uses the cache. */
  IndexSearch search() {
    return new IndexSearch(base, offsets, times);
  }

  /** Returns a search for another thread. */
  IndexSearch view() {
    return new IndexSearch(base, offsets.view(), times.view());
  }

  /** Returns the position of the last entry, or 0. */
  int lastPosition() {
    return offsets.count() == 0
        ? 0
        : (int) offsets.tail().get(IndexField.POSITION, offsets.count() - 1);
  }

  /** Returns the offset of the last entry, or -1. */
  long lastOffset() {
    return offsets.count() == 0
        ? -1
        : base + offsets.tail().get(IndexField.OFFSET, offsets.count() - 1);
  }

  TimedOffset lastTime() {
    return search().lastTimeBelow(Long.MAX_VALUE);
  }

  void add(long lastOffset, int position, TimedOffset largest) {
    offsets.append().putInt((int) (lastOffset - base)).putInt(position);
    addTime(largest);
  }

  /** Adds a time entry if its timestamp is larger than that of the last one. */
  void addTime(TimedOffset largest) {
    long lastMs =
        times.count() == 0 ? -1 : times.tail().get(IndexField.TIMESTAMP, times.count() - 1);
    if (largest.timestampMs() > lastMs) {
      times.append().putLong(largest.timestampMs()).putInt((int) (largest.offset() - base));
    }
  }

  /** Indexes a stored batch if an entry is due, and returns the largest timestamp including it. */
  TimedOffset addStored(BatchCursor batch, TimedOffset before, LogSettings settings) {
    TimedOffset largest = batch.larger(before);
    if (batch.position() - lastPosition() > settings.indexIntervalBytes()) {
      add(batch.endOffset() - 1, (int) batch.position(), largest);
      forBoth(it -> it.writeIfDue(IndexPage.ENTRIES));
    }
    return largest;
  }

  void writeIfDue(LogSettings settings) {
    int least =
        Math.clamp(
            settings.indexIntervalBytes() / INTERVAL_BYTES_PER_UNWRITTEN,
            MIN_UNWRITTEN,
            MAX_UNWRITTEN);
    offsets.writeIfDue(least);
    times.writeIfDue(least);
  }

  void truncate(long endOffset) {
    offsets.truncate(IndexField.OFFSET, endOffset - 1 - base);
    times.truncate(IndexField.TIMESTAMP_OFFSET, endOffset - 1 - base);
  }

  void forBoth(Consumer<IndexFile> action) {
    action.accept(offsets);
    action.accept(times);
  }
}

package io.dure.log;

import io.dure.log.format.BatchSpan;
import io.dure.log.segment.Segment;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;

/**
 * The file positions of a log's most recent appends, so that readers at the end of the log need no
 * index lookup. Records are not cached, because a span is a slice of the request or frame that
 * carried it and would keep the entire buffer in memory. Bounded by count and by bytes; the newest
 * entry is last.
 */
final class RecentAppends {
  private static final int MAX_ENTRIES = 64;

  /** The base offset, segment and file position of an append. */
  record Entry(long from, int sizeBytes, Segment segment, int position) {}

  private final int maxBytes;
  private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);
  private int bytes;

  RecentAppends(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(BatchSpan span, Segment segment, int position) {
    entries.addLast(new Entry(span.from(), span.sizeBytes(), segment, position));
    bytes += span.sizeBytes();
    while (bytes > maxBytes || entries.size() > MAX_ENTRIES) {
      bytes -= entries.removeFirst().sizeBytes();
    }
  }

  /** Returns the append that starts exactly at {@code offset}. */
  Optional<Entry> startingAt(long offset) {
    for (Iterator<Entry> newestFirst = entries.descendingIterator(); newestFirst.hasNext(); ) {
      Entry entry = newestFirst.next();
      if (entry.from() == offset) {
        return Optional.of(entry);
      }
      if (entry.from() < offset) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }
}

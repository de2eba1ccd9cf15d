package io.dure.log;

import io.dure.log.format.BatchSpan;
import io.dure.log.segment.Segment;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The file positions of a log's most recent appends to one segment, so that readers at the end of
 * the log need no index lookup. Records are not cached, because a span is a slice of the request or
 * frame that carried it and would keep the entire buffer in memory. Bounded by count and by bytes;
 * the newest entry is last.
 */
final class RecentAppends {
  private static final int MAX_ENTRIES = 64;

  /** The base offset, segment and file position of an append. */
  record Entry(long from, Segment segment, int position) {}

  private final int maxBytes;

  // A ring of numbers, because the garbage collector would otherwise copy an object for each
  // append.
  private long[] offsets = new long[1];
  private int[] positions = new int[1];
  private int first;
  private int count;
  private @Nullable Segment segment;

  RecentAppends(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(BatchSpan span, Segment target, int position) {
    if (!target.equals(segment)) {
      segment = target;
      count = 0;
    }
    if (count == MAX_ENTRIES) {
      dropOldest();
    } else if (count == offsets.length) {
      grow();
    }
    offsets[slot(count)] = span.from();
    positions[slot(count)] = position;
    count++;
    while (count > 0 && (long) position + span.sizeBytes() - positions[first] > maxBytes) {
      dropOldest();
    }
  }

  private int slot(int index) {
    return (first + index) % offsets.length;
  }

  private void dropOldest() {
    first = slot(1);
    count--;
  }

  /** Doubles a full ring, and moves the entries that had wrapped around behind the others. */
  private void grow() {
    offsets = Arrays.copyOf(offsets, 2 * count);
    positions = Arrays.copyOf(positions, 2 * count);
    System.arraycopy(offsets, 0, offsets, count, first);
    System.arraycopy(positions, 0, positions, count, first);
  }

  /** Returns the append that starts exactly at {@code offset}. */
  Optional<Entry> startingAt(long offset) {
    for (int i = count - 1; i >= 0 && offsets[slot(i)] >= offset; i--) {
      if (offsets[slot(i)] == offset) {
        return Optional.of(new Entry(offset, Objects.requireNonNull(segment), positions[slot(i)]));
      }
    }
    return Optional.empty();
  }
}

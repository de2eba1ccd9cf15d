package io.dure.runtime.durability;

import io.dure.runtime.durability.JournalGroup.Entry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The entries of one log in one journal file that have the same mark. Only their positions are
 * kept, because there may be millions. Their end offsets ascend, since a truncation changes the
 * mark.
 */
final class JournalEntries {
  private static final int OBJECT_BYTES = 64;

  private final JournalFile file;
  private final long mark;
  private int[] positions = new int[2];
  private int count;
  private long end;

  JournalEntries(JournalFile file, long mark) {
    this.file = file;
    this.mark = mark;
  }

  JournalFile file() {
    return file;
  }

  long mark() {
    return mark;
  }

  /** Adds an entry of the group at {@code groupAt}. */
  void add(long groupAt, Entry entry) {
    if (count == positions.length) {
      positions = Arrays.copyOf(positions, count + count / 2);
    }
    positions[count++] = JournalGroup.contentPosition(groupAt) + entry.at();
    end = entry.end();
  }

  long heapBytes() {
    return OBJECT_BYTES + (long) Integer.BYTES * positions.length;
  }

  /** Returns the batches of the entries that end after {@code logEnd}, which are read on demand. */
  Stream<ByteBuffer> after(long logEnd) {
    int low = end <= logEnd ? count : 0;
    for (int high = count; low < high; ) {
      int middle = (low + high) >>> 1;
      if (file.entryEnd(positions[middle]) <= logEnd) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return IntStream.range(low, count).mapToObj(i -> file.batches(positions[i]));
  }
}

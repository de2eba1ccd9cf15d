package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A segment's sparse index from offsets to file positions, in Kafka's format. Each 8-byte entry
 * contains the offset of a batch's last record relative to the segment's base offset, and the
 * position of that batch. The index is held in memory while in use. Entries are written lazily and
 * not flushed, because they can be rebuilt from the segment.
 */
final class OffsetIndex {
  static final int ENTRY_BYTES = 8;

  private final long base;
  private int[] offsets = new int[0];
  private int[] positions = new int[0];
  private int count;
  private int written;
  private boolean truncate;

  OffsetIndex(long base) {
    this.base = base;
  }

  int count() {
    return count;
  }

  void add(long lastOffset, int position) {
    if (count == offsets.length) {
      int room = Math.max(8, count * 2);
      offsets = Arrays.copyOf(offsets, room);
      positions = Arrays.copyOf(positions, room);
    }
    offsets[count] = (int) (lastOffset - base);
    positions[count++] = position;
  }

  /**
   * Returns the position from which to scan: that of a batch at or before the batch that contains
   * {@code offset}.
   */
  int positionBefore(long offset) {
    int i = lastAtOrBelow(offsets, offset - base);
    return i < 0 ? 0 : positions[i];
  }

  /**
   * Returns a cursor that starts at {@link #positionBefore}, where the index entry provides the
   * expected offset.
   */
  BatchCursor cursorBefore(long offset, DiskFile batches, int sizeBytes) {
    int i = lastAtOrBelow(offsets, offset - base);
    return i < 0
        ? new BatchCursor(batches, 0, sizeBytes, base)
        : BatchCursor.atIndexEntry(batches, positions[i], sizeBytes, base + offsets[i]);
  }

  private int lastAtOrBelow(int[] keys, long wanted) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (keys[middle] <= wanted) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /**
   * Returns the position of the last entry, or 0 if the index is empty. Later batches may not be
   * indexed.
   */
  int lastPosition() {
    return count == 0 ? 0 : positions[count - 1];
  }

  void truncate(long endOffset) {
    int kept = lastAtOrBelow(offsets, endOffset - 1 - base) + 1;
    count = kept;
    truncate = true;
    written = Math.min(written, kept);
  }

  /**
   * Loads the first entries of a file.
   *
   * @return false, leaving the index unchanged, if there are fewer than {@code minEntries} entries
   *     or they are invalid
   */
  boolean load(DiskFile file, int minEntries, int maxEntries, long segmentBytes) {
    int entries = (int) Math.min(file.size() / ENTRY_BYTES, maxEntries);
    if (entries < minEntries) {
      return false;
    }
    ByteBuffer bytes = ByteBuffer.allocate(entries * ENTRY_BYTES);
    if (file.read(0, bytes) < bytes.capacity()) {
      return false;
    }
    int[] o = new int[entries];
    int[] p = new int[entries];
    for (int i = 0; i < entries; i++) {
      o[i] = bytes.getInt(i * ENTRY_BYTES);
      p[i] = bytes.getInt(i * ENTRY_BYTES + 4);
      boolean grows = i == 0 ? o[i] >= 0 && p[i] >= 0 : o[i] > o[i - 1] && p[i] > p[i - 1];
      if (!grows || p[i] >= segmentBytes) {
        return false;
      }
    }
    offsets = o;
    positions = p;
    count = entries;
    written = entries;
    return true;
  }

  /** Returns whether the file is out of date. */
  boolean isStale() {
    return written < count || truncate;
  }

  /** Writes the entries that are missing from the file, without flushing. */
  void write(DiskFile file) {
    ByteBuffer bytes = ByteBuffer.allocate((count - written) * ENTRY_BYTES);
    for (int i = written; i < count; i++) {
      bytes.putInt(offsets[i]).putInt(positions[i]);
    }
    file.write((long) written * ENTRY_BYTES, bytes.flip());
    if (file.size() > (long) count * ENTRY_BYTES) {
      file.resize((long) count * ENTRY_BYTES);
    }
    written = count;
    truncate = false;
  }
}

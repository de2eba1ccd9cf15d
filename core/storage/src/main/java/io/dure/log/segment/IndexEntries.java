package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;

/**
 * The entries of a sparse index, held in memory in the format of the file. They are written lazily
 * and not flushed, because they can be rebuilt from the segment.
 */
final class IndexEntries {
  private static final ByteBuffer NONE = ByteBuffer.allocate(0);

  private final int entryBytes;
  private ByteBuffer bytes = NONE;
  private int count;
  private int written;
  private boolean truncated;

  IndexEntries(int entryBytes) {
    this.entryBytes = entryBytes;
  }

  int count() {
    return count;
  }

  int intAt(int entry, int field) {
    return bytes.getInt(entry * entryBytes + field);
  }

  long longAt(int entry, int field) {
    return bytes.getLong(entry * entryBytes + field);
  }

  /** Adds an entry, and returns a buffer into which the caller puts its fields. */
  ByteBuffer append() {
    int at = count++ * entryBytes;
    if (at == bytes.capacity()) {
      bytes = ByteBuffer.allocate(Math.max(8 * entryBytes, 2 * at)).put(0, bytes, 0, at);
    }
    return bytes.position(at);
  }

  /** Returns the last entry whose ascending {@code key} is at most {@code wanted}, or -1. */
  int lastAtOrBelow(IntToLongFunction key, long wanted) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (key.applyAsLong(middle) <= wanted) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /** Returns whether {@code key} is never negative and increases with every entry. */
  boolean ascends(IntToLongFunction key) {
    for (int i = 0; i < count; i++) {
      if (key.applyAsLong(i) <= (i == 0 ? -1 : key.applyAsLong(i - 1))) {
        return false;
      }
    }
    return true;
  }

  void truncate(int kept) {
    count = kept;
    truncated = true;
    written = Math.min(written, kept);
  }

  /**
   * Loads the first entries of a file.
   *
   * @return false, leaving the entries unchanged, if there are fewer than {@code minEntries} or
   *     they are not {@code valid}
   */
  boolean load(DiskFile file, int minEntries, int maxEntries, Predicate<IndexEntries> valid) {
    var read = new IndexEntries(entryBytes);
    read.count = (int) Math.min(file.size() / entryBytes, maxEntries);
    if (read.count < minEntries) {
      return false;
    }
    read.bytes = ByteBuffer.allocate(read.count * entryBytes);
    if (file.read(0, read.bytes) < read.bytes.capacity() || !valid.test(read)) {
      return false;
    }
    bytes = read.bytes;
    count = read.count;
    written = count;
    return true;
  }

  /** Returns whether the file is out of date. */
  boolean isStale() {
    return written < count || truncated;
  }

  /** Writes the entries that are missing from the file, without flushing. */
  void write(DiskFile file) {
    int from = written * entryBytes;
    int end = count * entryBytes;
    file.write(from, bytes.slice(from, end - from));
    if (file.size() > end) {
      file.resize(end);
    }
    written = count;
    truncated = false;
  }
}

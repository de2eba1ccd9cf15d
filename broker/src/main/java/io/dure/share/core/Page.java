package io.dure.share.core;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The pending records from one offset up to the start of the next page, in ascending order. A page
 * is the unit that is written to the coordinator. Its fields are parallel arrays, because an object
 * for each record would take more than twice the memory; {@link PendingRecord} provides access.
 */
final class Page {
  static final int MAX_RECORDS = 512;

  static final int FIXED_BYTES = 300;
  private static final int RECORD_BYTES = 20;
  private static final int KEY_BYTES = 16;
  private static final int LOCK_BYTES = 4;

  /** The first offset that the page covers. */
  final long from;

  final StateCounts counts = new StateCounts();

  /** The counts of all pages. */
  final StateCounts totals;

  /** Whether the stored form of the page is out of date. */
  boolean isDirty = true;

  /** No delayed record of the page is due before this wall-clock time. */
  long nextDueMs = Long.MAX_VALUE;

  int size;
  long[] offsets = {};
  long[] dueMs = {};

  /** The small fields of each record, packed by {@link PendingRecord}. */
  int[] packed = {};

  /** Empty unless a record is acquired. */
  @Nullable Lock[] locks = {};

  /** Empty until a record has a key, like {@link #successors}. */
  long[] keys = {};

  long[] successors = {};

  Page(long from, StateCounts totals) {
    this.from = from;
    this.totals = totals;
  }

  /** Returns the index of the first record at or after {@code offset}, or the size. */
  int ceiling(long offset) {
    int index = Arrays.binarySearch(offsets, 0, size, offset);
    return index < 0 ? -index - 1 : index;
  }

  /** Adds an unscanned record, replacing a completed one at the same offset. */
  PendingRecord add(long offset) {
    int index = size == 0 || offsets[size - 1] < offset ? size : ceiling(offset);
    if (index == size || offsets[index] != offset) {
      if (size == offsets.length) {
        resize(Math.clamp(4L * size, 8, MAX_RECORDS));
      }
      copy(this, index, this, index + 1, size - index);
      size++;
    }
    offsets[index] = offset;
    dueMs[index] = 0;
    isDirty = true;
    var record = new PendingRecord(this, index);
    record.initialize();
    return record;
  }

  RecordState state(int index) {
    return new PendingRecord(this, index).state();
  }

  void allocateLocks() {
    if (locks.length < offsets.length) {
      locks = new Lock[offsets.length];
    }
  }

  void allocateKeys() {
    if (keys.length < offsets.length) {
      keys = new long[offsets.length];
      successors = new long[offsets.length];
    }
  }

  /** Removes the completed records. Invalidates the page's {@link PendingRecord}s. */
  void compact() {
    if (counts.acquired == 0 && locks.length > 0) {
      locks = new Lock[0];
    }
    if (counts.pending == size) {
      return;
    }
    int kept = 0;
    for (int start = 0; start < size; ) {
      int end = start;
      while (end < size && state(end) != RecordState.COMPLETE) {
        end++;
      }
      copy(this, start, this, kept, end - start);
      kept += end - start;
      start = end + 1;
    }
    size = kept;
    if (size < offsets.length * 3 / 4) {
      resize(size);
    }
  }

  /** Moves the records from index {@code start} on to the end of {@code target}. */
  void moveTo(Page target, int start) {
    int count = size - start;
    target.resize(target.size + count);
    if (keys.length > 0) {
      target.allocateKeys();
    }
    if (locks.length > 0) {
      target.allocateLocks();
    }
    if (target.locks.length > 0) {
      Arrays.fill(target.locks, target.size, target.size + count, null);
    }
    copy(this, start, target, target.size, count);
    for (int i = start; i < size; i++) {
      counts.add(state(i), -1);
      target.counts.add(state(i), 1);
    }
    target.size += count;
    size = start;
    target.nextDueMs = Math.min(target.nextDueMs, nextDueMs);
    target.isDirty = true;
    isDirty = true;
  }

  private void resize(int capacity) {
    offsets = Arrays.copyOf(offsets, capacity);
    dueMs = Arrays.copyOf(dueMs, capacity);
    packed = Arrays.copyOf(packed, capacity);
    if (locks.length > 0) {
      locks = Arrays.copyOf(locks, capacity);
    }
    if (keys.length > 0) {
      keys = Arrays.copyOf(keys, capacity);
      successors = Arrays.copyOf(successors, capacity);
    }
  }

  private static void copy(Page source, int start, Page target, int at, int count) {
    if (count == 0) {
      return;
    }
    System.arraycopy(source.offsets, start, target.offsets, at, count);
    System.arraycopy(source.dueMs, start, target.dueMs, at, count);
    System.arraycopy(source.packed, start, target.packed, at, count);
    if (source.locks.length > 0) {
      System.arraycopy(source.locks, start, target.locks, at, count);
    }
    if (source.keys.length > 0) {
      System.arraycopy(source.keys, start, target.keys, at, count);
      System.arraycopy(source.successors, start, target.successors, at, count);
    }
  }

  /** Releases the unused capacity. */
  void trim() {
    resize(size);
  }

  /** Returns the size of one record, including the lock and the key that it may get later. */
  static int recordBytes(boolean hasKeys) {
    return RECORD_BYTES + LOCK_BYTES + (hasKeys ? KEY_BYTES : 0);
  }

  long sizeBytes(boolean keyOrder) {
    return FIXED_BYTES + (long) recordBytes(keyOrder || keys.length > 0) * offsets.length;
  }
}

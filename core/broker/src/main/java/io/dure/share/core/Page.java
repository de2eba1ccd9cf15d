package io.dure.share.core;

import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pending records from one offset up to the start of the next page, in ascending order. A page
 * is the unit that is written to the coordinator. Its fields are parallel arrays, because an object
 * for each record would take more than twice the memory; {@link PendingRecord} provides access.
 *
 * <p>Unscanned and dead records are <em>shelved</em>: they leave the arrays, and are kept as {@link
 * Runs}, which take little or no memory for each record. The counts include them.
 *
 * <p>If delivery times follow the offsets, each shelved record is read about twice. With random
 * times, every rescan reads all of them.
 */
final class Page {
  static final int MAX_RECORDS = 512;

  /** Pages whose records are mostly shelved are merged up to this size. */
  static final int MAX_SHELVED = 8_192;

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

  /** No shelved record that the scan has passed is due before this wall-clock time. */
  long wakeMs = Long.MAX_VALUE;

  /** Like {@link #wakeMs}, for the records that the scan has yet to pass; 0 if unknown. */
  long unreadWakeMs = Long.MAX_VALUE;

  Runs shelf = Runs.EMPTY;

  /** Whether {@link #unshelve} has replaced the arrays, whose capacity was reserved. */
  private boolean isResized;

  /** The number of records in the arrays. */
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
    // The offsets of a page are usually consecutive, which gives the index without a search.
    long distance = size == 0 ? -1 : offset - offsets[0];
    if (distance >= 0 && distance < size && offsets[(int) distance] == offset) {
      return (int) distance;
    }
    int index = Arrays.binarySearch(offsets, 0, size, offset);
    return index < 0 ? -index - 1 : index;
  }

  /** Adds an unscanned record, replacing a completed one at the same offset. */
  PendingRecord add(long offset) {
    int index = size == 0 || offsets[size - 1] < offset ? size : ceiling(offset);
    if (index == size || offsets[index] != offset) {
      if (size == offsets.length) {
        resize(Math.max(size + 1, Math.clamp(4L * size, 8, MAX_RECORDS)));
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

  /** Returns the number of records, shelved or not. */
  int total() {
    return size + shelf.size();
  }

  boolean isMostlyShelved() {
    return shelf.size() >= size;
  }

  /** Returns the first pending record from {@code offset} on that is not scanned, if any. */
  long nextUnscanned(long offset) {
    int end = counts.unscanned + counts.acquired + counts.archiving > shelf.waiting() ? size : 0;
    int index = ceiling(offset);
    while (index < end
        && (!state(index).isPending()
            || new PendingRecord(this, index).is(PendingRecord.Flag.SCANNED))) {
      index++;
    }
    return Math.min(shelf.nextWaiting(offset), index < end ? offsets[index] : Long.MAX_VALUE);
  }

  /** Returns the shelved records together with the selected others. */
  Runs runs(Predicate<RecordState> selected) {
    if (size == 0) {
      return shelf;
    }
    var runs = new Runs.Builder();
    int[] next = {0};
    LongConsumer addBefore =
        end -> {
          for (; next[0] < size && offsets[next[0]] < end; next[0]++) {
            var record = new PendingRecord(this, next[0]);
            if (selected.test(record.state())) {
              int code = RecordCode.of(record);
              runs.run(record.offset(), 1, code, RecordCode.hasTime(code) ? record.dueMs() : 0);
            }
          }
        };
    shelf.forEach((first, length, code, timeMs) -> {
      addBefore.accept(first);
      runs.run(first, length, code, timeMs);
    });
    addBefore.accept(Long.MAX_VALUE);
    return runs.build();
  }

  /** Returns a wall-clock time before which no pending record of the page can be delivered. */
  long earliestDueMs() {
    if (counts.pending == 0 || counts.pending > counts.delayed + counts.unscanned) {
      return 0;
    }
    return Math.min(counts.delayed > 0 ? nextDueMs : Long.MAX_VALUE, shelfDueMs());
  }

  long shelfDueMs() {
    return counts.unscanned > 0 ? Math.min(wakeMs, unreadWakeMs) : Long.MAX_VALUE;
  }

  /** Moves the shelved records into the arrays. Invalidates the page's {@link PendingRecord}s. */
  void unshelve() {
    int total = total();
    int[] unmoved = {shelf.size()};
    resize(total);
    copy(this, 0, this, unmoved[0], size);
    size = 0;
    shelf.forEach((first, length, code, timeMs) -> {
      int earlier = 0;
      while (unmoved[0] + earlier < total && offsets[unmoved[0] + earlier] < first) {
        earlier++;
      }
      copy(this, unmoved[0], this, size, earlier);
      unmoved[0] += earlier;
      size += earlier;
      for (int i = 0; i < length; i++) {
        new PendingRecord(this, size++).restore(first + i, code, timeMs);
      }
    });
    size = total;
    isResized = true;
    shelf = Runs.EMPTY;
  }

  /**
   * Removes the completed records, and shelves the unscanned and dead ones. Invalidates the page's
   * {@link PendingRecord}s.
   */
  void compact() {
    if (counts.acquired == 0 && locks.length > 0) {
      locks = new Lock[0];
    }
    if (counts.tracked() == size && !isResized) {
      return;
    }
    boolean shelves = counts.unscanned + counts.dead > shelf.size();
    if (shelves) {
      shelf = runs(RecordState::isShelvable);
    }
    int kept = 0;
    for (int start = 0; start < size; ) {
      int end = start;
      while (end < size && state(end) != RecordState.COMPLETE && !state(end).isShelvable()) {
        end++;
      }
      copy(this, start, this, kept, end - start);
      kept += end - start;
      start = end + 1;
    }
    size = kept;
    if (shelves || isResized || size < offsets.length * 3 / 4) {
      resize(size);
    }
    isResized = false;
  }

  /** Takes over all records of the next page. */
  void absorb(Page next) {
    next.moveTo(this, 0);
    if (shelf.size() > 0 && next.shelf.size() > 0) {
      var runs = new Runs.Builder();
      shelf.forEach(runs);
      next.shelf.forEach(runs);
      shelf = runs.build();
    } else if (next.shelf.size() > 0) {
      shelf = next.shelf;
    }
    counts.add(RecordState.UNSCANNED, next.shelf.waiting());
    counts.add(RecordState.DEAD, next.shelf.dead());
  }

  /** Moves the records in the arrays from index {@code start} on to the end of {@code target}. */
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
    target.wakeMs = Math.min(target.wakeMs, wakeMs);
    target.unreadWakeMs = Math.min(target.unreadWakeMs, unreadWakeMs);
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

  /** Returns the size of one record, including the lock and the key that it may get later. */
  static int recordBytes(boolean hasKeys) {
    return RECORD_BYTES + LOCK_BYTES + (hasKeys ? KEY_BYTES : 0);
  }

  long sizeBytes(boolean keyOrder) {
    return FIXED_BYTES
        + shelf.bytes().length
        + (long) recordBytes(keyOrder || keys.length > 0) * offsets.length;
  }
}

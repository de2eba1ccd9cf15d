package io.dure.log.index;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/** Consecutive entries of an index, which are numbered from the start of its file. Immutable. */
public final class IndexPage {
  /** The number of entries that are read or written at a time. */
  public static final int ENTRIES = 256;

  private static final int OVERHEAD_BYTES = 160;

  private final IndexKind kind;
  private final int first;
  private final int end;
  private final ByteBuffer bytes;

  public IndexPage(IndexKind kind, int first, int end, ByteBuffer bytes) {
    this.kind = kind;
    this.first = first;
    this.end = end;
    this.bytes = bytes;
  }

  public int first() {
    return first;
  }

  /** Returns the number after that of the last entry. */
  public int end() {
    return end;
  }

  public long get(IndexField field, int entry) {
    int at = (entry - first) * kind.entryBytes + field.at;
    return field.isLong ? bytes.getLong(at) : bytes.getInt(at);
  }

  /** Returns the bytes of the entries from {@code from} to {@code to} (exclusive). */
  public ByteBuffer slice(int from, int to) {
    return bytes.slice((from - first) * kind.entryBytes, (to - from) * kind.entryBytes);
  }

  /**
   * Returns the last entry whose field is at most {@code wanted}, or the number before the first.
   */
  public int floor(IndexField field, long wanted) {
    return lastMatch(first, end, entry -> get(field, entry) <= wanted);
  }

  /** Returns whether no earlier page is needed to find {@link #floor}. */
  boolean startsBefore(IndexField field, long wanted) {
    return first == 0 || (first < end && get(field, first) <= wanted);
  }

  /** Returns whether this page has the {@link #floor} of an index with {@code count} entries. */
  boolean covers(IndexField field, long wanted, int count) {
    return startsBefore(field, wanted) && (end >= count || get(field, end - 1) > wanted);
  }

  /** Returns whether no field is negative, and each increases with every entry. */
  boolean ascends() {
    for (IndexField field : kind.fields()) {
      for (int i = first; i < end; i++) {
        if (get(field, i) <= (i == first ? -1 : get(field, i - 1))) {
          return false;
        }
      }
    }
    return true;
  }

  int heapBytes() {
    return OVERHEAD_BYTES + bytes.capacity();
  }

  /** Returns the last number in a range that begins with its matches, or {@code from - 1}. */
  static int lastMatch(int from, int to, IntPredicate matches) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (matches.test(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }
}

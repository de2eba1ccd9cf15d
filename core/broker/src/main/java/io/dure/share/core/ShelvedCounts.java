package io.dure.share.core;

/** The records that the current scan has left on the shelf, and that are known to wait. */
final class ShelvedCounts {
  private int delayed;
  private int blocked;
  private long firstBlocked = Long.MAX_VALUE;

  void add(long offset, boolean isBlocked) {
    if (isBlocked) {
      blocked++;
      firstBlocked = Math.min(firstBlocked, offset);
    } else {
      delayed++;
    }
  }

  /** Returns the number of records that wait for their own time. */
  int delayed() {
    return delayed;
  }

  /** Returns the number of records that wait for an earlier record of their key. */
  int blocked() {
    return blocked;
  }

  /** Returns the offset of the first blocked record, or {@code Long.MAX_VALUE}. */
  long firstBlocked() {
    return firstBlocked;
  }
}

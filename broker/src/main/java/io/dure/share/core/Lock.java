package io.dure.share.core;

/** The acquisition lock on the records that a member has acquired or renewed together. */
public final class Lock {
  final String memberId;

  /** The monotonic time at which the lock expires. */
  final long deadlineMs;

  /** The offsets that the lock covered initially, in ascending order. */
  final long[] offsets;

  /** The number of records that it still covers. */
  int held;

  Lock(String memberId, long deadlineMs, long[] offsets) {
    this.memberId = memberId;
    this.deadlineMs = deadlineMs;
    this.offsets = offsets;
  }

  /** Returns whether the lock still covers all of its records. */
  public boolean isIntact() {
    return held == offsets.length;
  }
}

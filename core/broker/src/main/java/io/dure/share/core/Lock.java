package io.dure.share.core;

import java.util.OptionalLong;

/** The acquisition lock on the records that a member has acquired or renewed together. */
public final class Lock {
  final String memberId;

  /** The monotonic time at which the lock expires. */
  final long deadlineMs;

  /** The offsets that the lock covered initially, in ascending order. */
  final long[] offsets;

  /** The monotonic time until which the member receives no other records, if these are suspect. */
  OptionalLong isolatesUntilMs = OptionalLong.empty();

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

package io.dure.share.core;

import io.dure.codec.MalformedData;
import io.dure.share.core.PendingRecord.Flag;

/**
 * What is kept of a record that is stored or shelved: its kind in three bits, two flags, and above
 * them its failures. Locks are not kept. Keys and delivery times are read from the log again.
 */
final class RecordCode {
  private static final int WAITING = 0;
  private static final int RETRY = 1;
  private static final int REJECTED = 2;
  private static final int EXHAUSTED = 3;
  private static final int DISCARDED = 4;
  private static final int DEAD = 5;
  private static final int KIND_MASK = 7;
  private static final int UNANSWERED = 8;
  private static final int EXPEDITED = 16;
  private static final int FAILURES_SHIFT = 5;

  private RecordCode() {}

  static int of(PendingRecord record) {
    int failures = record.failures();
    int kind =
        switch (record.state()) {
          case REJECTED -> REJECTED;
          case EXHAUSTED -> EXHAUSTED;
          case DISCARDED -> DISCARDED;
          case DEAD -> DEAD;
          case UNSCANNED, BLOCKED, DELAYED -> failures > 0 && record.dueMs() > 0 ? RETRY : WAITING;
          case AVAILABLE, ACQUIRED, COMPLETE -> WAITING;
        };
    return kind == DEAD
        ? DEAD
        : (failures << FAILURES_SHIFT)
            | (record.is(Flag.EXPEDITED) ? EXPEDITED : 0)
            | (record.is(Flag.UNANSWERED) ? UNANSWERED : 0)
            | kind;
  }

  /** Sets the fields of a record other than its state. */
  static void apply(int code, PendingRecord record) {
    record.restoreFailures(code >>> FAILURES_SHIFT);
    record.set(Flag.EXPEDITED, (code & EXPEDITED) != 0);
    record.set(Flag.UNANSWERED, (code & UNANSWERED) != 0);
  }

  static boolean hasTime(int code) {
    return (code & KIND_MASK) == RETRY;
  }

  static RecordState state(int code) {
    return switch (code & KIND_MASK) {
      case WAITING, RETRY -> RecordState.UNSCANNED;
      case REJECTED -> RecordState.REJECTED;
      case EXHAUSTED -> RecordState.EXHAUSTED;
      case DISCARDED -> RecordState.DISCARDED;
      case DEAD -> RecordState.DEAD;
      default -> throw new MalformedData("unknown state in a share group's page");
    };
  }

  /** Version 0 does not say how a delivery ended, so any failure may have been a crash. */
  static int fromVersion0(int code) {
    int failures = code >>> 2;
    return (failures << FAILURES_SHIFT) | (failures > 0 ? UNANSWERED : 0) | (code & 3);
  }
}

package io.dure.share.core;

/**
 * The state of a pending record.
 *
 * <pre>
 *   UNSCANNED ─▶ BLOCKED ─▶ DELAYED ─▶ AVAILABLE ─▶ ACQUIRED ─▶ REJECTED, EXHAUSTED ─▶ COMPLETE
 *                              ▲                     │   │                               ▲
 *                              └────── released ─────┘   └────────── accepted ───────────┘
 * </pre>
 *
 * <p>A record skips the states that do not apply to it.
 */
enum RecordState {
  /** Its key and delivery time have not been read from the log yet, or have been forgotten. */
  UNSCANNED,
  /** An earlier record with the same key is pending. */
  BLOCKED,
  /** It waits for its delivery time or for a retry. */
  DELAYED,
  AVAILABLE,
  ACQUIRED,
  /** A member has rejected it, and its dead letter is not committed yet. */
  REJECTED,
  /** It has reached the delivery limit, and its dead letter is not committed yet. */
  EXHAUSTED,
  /** An operator has sent it to the dead letters, and its dead letter is not committed yet. */
  DISCARDED,
  /** It was archived after a failure, and has not been redriven. It is not pending. */
  DEAD,
  /** It is no longer pending, and is removed from its page before the next write. */
  COMPLETE;

  boolean isArchiving() {
    return this == REJECTED || this == EXHAUSTED || this == DISCARDED;
  }

  boolean isPending() {
    return this != COMPLETE && this != DEAD;
  }

  /**
   * Returns whether the {@linkplain RecordCode code} of such a record is all that is known of it.
   */
  boolean isShelvable() {
    return this == UNSCANNED || this == DEAD;
  }

  /** Returns whether the record waits to be delivered. */
  boolean isWaiting() {
    return this == UNSCANNED || this == BLOCKED || this == DELAYED || this == AVAILABLE;
  }
}

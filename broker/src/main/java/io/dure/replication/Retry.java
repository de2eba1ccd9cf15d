package io.dure.replication;

/** The time at which an unanswered message is sent again. Mutable; owned by one replica. */
final class Retry {
  private final ReplicaSettings settings;
  private long dueMs;
  private int attempts;

  Retry(ReplicaSettings settings) {
    this.settings = settings;
  }

  boolean due(long nowMs) {
    return nowMs >= dueMs;
  }

  /** The message was just sent: wait for the answer, twice as long with every repetition. */
  void onSent(long nowMs) {
    long patienceMs = settings.beginTimeoutMs() << Math.min(attempts, 16);
    dueMs = nowMs + Math.min(patienceMs, settings.longestTimeoutMs());
    attempts++;
  }

  /**
   * The message was answered, or the connection is new: a resend is due at once, and the timeout is
   * back at its initial length.
   */
  void reset() {
    attempts = 0;
    dueMs = Long.MIN_VALUE;
  }

  void waitMs(long nowMs, long patienceMs) {
    dueMs = nowMs + patienceMs;
  }
}

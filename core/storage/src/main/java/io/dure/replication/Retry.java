package io.dure.replication;

/** The time at which a message without a response is resent. Mutable; owned by one replica. */
final class Retry {
  private final ReplicaSettings settings;
  private long dueMs;
  private int attempts;

  Retry(ReplicaSettings settings) {
    this.settings = settings;
  }

  boolean isDue(long nowMs) {
    return nowMs >= dueMs;
  }

  /** Records that the message was sent. The timeout doubles with every retry. */
  void onSent(long nowMs) {
    long timeoutMs = settings.beginTimeoutMs() << Math.min(attempts, 16);
    dueMs = nowMs + Math.min(timeoutMs, settings.maxTimeoutMs());
    attempts++;
  }

  /** Resets the timeout after a response or a reconnect, and makes a resend due immediately. */
  void reset() {
    attempts = 0;
    dueMs = Long.MIN_VALUE;
  }

  void setTimeout(long nowMs, long timeoutMs) {
    dueMs = nowMs + timeoutMs;
  }
}

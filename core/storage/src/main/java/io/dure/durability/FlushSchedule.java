package io.dure.durability;

/**
 * Schedules the flushes of a log. At most one flush is in progress, and everything that is written
 * in the meantime becomes durable with the next flush (group commit). Owned by one {@link
 * Durability}.
 */
final class FlushSchedule {
  /** Records whose flush is deferred are flushed once they reach this size. */
  private static final int MAX_DEFERRED_BYTES = 16 << 20;

  /** The kind of flush required for the changes that no flush in progress covers. */
  private enum Need {
    NONE,
    /** The records are acknowledged early, or that is decided at the end of the turn. */
    DEFERRED,
    URGENT
  }

  private Need need = Need.NONE;
  private boolean inProgress;
  private long deferredBytes;

  /** The time of the first tick with a deferred flush; {@code Long.MAX_VALUE} until then. */
  private long deferredSinceMs = Long.MAX_VALUE;

  void onAppended(int bytes) {
    deferredBytes += bytes;
    if (deferredBytes >= MAX_DEFERRED_BYTES) {
      need = Need.URGENT;
    } else if (need == Need.NONE) {
      need = Need.DEFERRED;
    }
  }

  void require() {
    need = Need.URGENT;
  }

  /** Makes a deferred flush, if any, urgent. */
  void expedite() {
    if (isDeferred()) {
      need = Need.URGENT;
    }
  }

  boolean isDeferred() {
    return need == Need.DEFERRED;
  }

  /** Records a tick, and returns how long the flush has been deferred. */
  long onDeferredTick(long nowMs) {
    deferredSinceMs = Math.min(deferredSinceMs, nowMs);
    return nowMs - deferredSinceMs;
  }

  boolean isDue() {
    return need == Need.URGENT && !inProgress;
  }

  void onStarted() {
    need = Need.NONE;
    inProgress = true;
    deferredBytes = 0;
    deferredSinceMs = Long.MAX_VALUE;
  }

  void onFinished() {
    inProgress = false;
  }

  boolean isInProgress() {
    return inProgress;
  }

  boolean isIdle() {
    return need == Need.NONE && !inProgress;
  }
}

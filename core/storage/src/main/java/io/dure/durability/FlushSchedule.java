package io.dure.durability;

/**
 * Schedules the flushes of a log. At most one flush is in progress, and everything that is written
 * in the meantime becomes durable with the next flush (group commit). Owned by one {@link
 * Durability}.
 */
final class FlushSchedule {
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

  /** Defers the flush of an append, unless {@code maxDeferredBytes} are waiting with it. */
  void onAppended(int bytes, int maxDeferredBytes) {
    deferredBytes += bytes;
    if (deferredBytes >= maxDeferredBytes) {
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

  boolean isDue() {
    return need == Need.URGENT && !inProgress;
  }

  void onStarted() {
    need = Need.NONE;
    inProgress = true;
    deferredBytes = 0;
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

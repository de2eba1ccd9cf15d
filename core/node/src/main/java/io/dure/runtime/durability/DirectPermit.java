package io.dure.runtime.durability;

/** The permit of one log for small direct writes; see {@link WritePolicy}. Confined to its loop. */
final class DirectPermit {
  /** The time without appends after which another log may have the permit. */
  static final long IDLE_MS = 1_000;

  private final WritePolicy policy;
  private boolean isHeld;
  private boolean hasAppended;
  private long appendedMs;

  DirectPermit(WritePolicy policy) {
    this.policy = policy;
  }

  boolean isHeld() {
    return isHeld;
  }

  void onAppended(int bytes, boolean isNeeded) {
    hasAppended = true;
    policy.onAppended(bytes);
    isHeld = policy.updatePermit(isHeld, isNeeded);
  }

  void onTick(long nowMs) {
    if (hasAppended) {
      hasAppended = false;
      appendedMs = nowMs;
    } else if (nowMs - appendedMs >= IDLE_MS) {
      release();
    }
  }

  void release() {
    isHeld = policy.updatePermit(isHeld, false);
  }
}

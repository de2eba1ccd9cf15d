package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.runtime.host.LoopContext;

/**
 * Tracks whether a replica is busy and must be ticked at the full rate, and releases the resources
 * of its log after a long idle period. Accessed only from the partition's event loop.
 */
public final class ReplicaActivity {
  /** How long a replica is considered busy after its last event. */
  private static final long BUSY_MS = 2_000;

  /**
   * The time after which an idle replica has settled, that is, has stored its end offset and
   * reported its state.
   */
  private static final long SETTLE_MS = 3_000;

  /** The maximum tick interval of a settled replica. */
  private static final long SETTLED_TICK_MS = 10_000;

  private final ReplicaHost host;
  private final LoopContext context;
  private long busyUntilMs;
  private boolean settled;
  private boolean resourcesReleased;
  private long tickedMs;

  ReplicaActivity(ReplicaHost host, LoopContext context) {
    this.host = host;
    this.context = context;
  }

  /** Records an event. Returns true if the replica was idle before. */
  boolean onEvent(long nowMs) {
    boolean wasIdle = nowMs >= busyUntilMs;
    busyUntilMs = nowMs + BUSY_MS;
    settled = false;
    resourcesReleased = false;
    return wasIdle;
  }

  public boolean isBusy(long nowMs) {
    return nowMs < busyUntilMs
        || host.hasPendingAppends()
        || host.start().isWaiting()
        || !host.replica().idle();
  }

  void onTick(long nowMs) {
    tickedMs = nowMs;
    settled = nowMs >= busyUntilMs + SETTLE_MS && !isBusy(nowMs) && host.groupCommitLog().isIdle();
  }

  public long sinceTickMs(long nowMs) {
    return nowMs - tickedMs;
  }

  /** Returns true if this idle replica is due for a tick. */
  public boolean isTickDue(long nowMs) {
    return !settled || sinceTickMs(nowMs) >= SETTLED_TICK_MS || host.start().isRetentionDue(nowMs);
  }

  /**
   * Frees the disk space and memory that the log reserves for appends and advances the recovery
   * point to the log end, if the replica has been idle long enough. Returns true if it did so.
   */
  public boolean releaseIdleResources(long nowMs) {
    boolean due =
        !host.isClosed()
            && !resourcesReleased
            && nowMs >= busyUntilMs + context.settings().idleMs()
            && !isBusy(nowMs)
            && host.groupCommitLog().isIdle();
    if (due) {
      resourcesReleased = true;
      try {
        host.log().releaseIdleResources();
        host.onLongIdle();
      } catch (DiskException e) {
        host.diskFailed(e);
      }
    }
    return due;
  }
}

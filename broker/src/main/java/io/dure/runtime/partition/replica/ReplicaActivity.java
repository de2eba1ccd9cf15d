package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.runtime.host.LoopContext;

/**
 * Tells whether one replica is busy, so that it is ticked at the full rate, and releases the
 * resources of its log when it has been idle for long. Accessed only from the partition's event
 * loop.
 */
public final class ReplicaActivity {
  /** A replica is busy for so long after its last event. */
  private static final long BUSY_MS = 2_000;

  /** An idle replica has settled after this time: it has stored its end and reported its state. */
  private static final long SETTLE_MS = 3_000;

  /** A replica that has settled is ticked at least this often. */
  private static final long SETTLED_TICK_MS = 10_000;

  private final ReplicaHost host;
  private final LoopContext context;
  private long busyUntilMs;
  private boolean settled;
  private boolean resting;
  private long tickedMs;

  ReplicaActivity(ReplicaHost host, LoopContext context) {
    this.host = host;
    this.context = context;
  }

  /** Something happened to the replica. Returns whether the replica was not busy before. */
  boolean onEvent(long nowMs) {
    boolean wasIdle = nowMs >= busyUntilMs;
    busyUntilMs = nowMs + BUSY_MS;
    settled = false;
    resting = false;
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

  /** Whether it is time for the next tick of this idle replica. */
  public boolean isTickDue(long nowMs) {
    return !settled || sinceTickMs(nowMs) >= SETTLED_TICK_MS || host.start().isRetentionDue(nowMs);
  }

  /**
   * If the replica has been idle for long, frees the disk space and memory that its log reserves
   * for appends, and moves the recovery point to the end of the log. Returns whether it did so.
   */
  public boolean releaseIdleResources(long nowMs) {
    boolean due =
        !host.isClosed()
            && !resting
            && nowMs >= busyUntilMs + context.settings().restMs()
            && !isBusy(nowMs)
            && host.groupCommitLog().isIdle();
    if (due) {
      resting = true;
      try {
        host.log().releaseIdleResources();
        host.onResting();
      } catch (DiskException e) {
        host.diskFailed(e);
      }
    }
    return due;
  }
}

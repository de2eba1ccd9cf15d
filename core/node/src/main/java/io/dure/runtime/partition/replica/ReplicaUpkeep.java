package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.replication.ReplicaEvent;

/**
 * The periodic work of a replica: ticks, and the release of its resources while it is idle. Has no
 * state of its own. Accessed only from the partition's event loop.
 *
 * <p>An idle replica releases its queues after 2 s, most timer ticks after 5 s, its zeros after 30
 * s, and its files after 3 to 6 minutes.
 */
public record ReplicaUpkeep(ReplicaHost host) {
  /** Returns true if the replica must be ticked at the full rate. */
  public boolean isBusy(long nowMs) {
    return host.activity().hadRecentEvent(nowMs)
        || (host.hasWork() && (!host.clients().appends().isEmpty() || host.isElecting()))
        || host.start().isWaiting()
        || !host.replica().idle();
  }

  private boolean isIdle(long nowMs) {
    return !isBusy(nowMs) && host.groupCommitLog().isIdle();
  }

  /** Returns true if this idle replica is due for a tick. */
  public boolean isTickDue(long nowMs) {
    return host.activity().isTickDue(nowMs)
        || host.start().isRetentionDue(nowMs)
        || host.log().isFreeingFiles();
  }

  /**
   * Called every 50 to 500 ms while the host is busy, about every second while it is idle, and less
   * often after it has been idle for several seconds.
   */
  public void onTick(long nowMs) {
    host.activity().onTick(nowMs, isIdle(nowMs));
    host.clients().expire(nowMs);
    if (host.isClosed()) {
      return;
    }
    try {
      if (host.start().onTick(nowMs)) {
        expire(0); // the progress of queues is not known here
      }
      host.log().expireProducers();
      host.groupCommitLog().onTick(nowMs);
    } catch (DiskException e) {
      host.diskFailed(e);
    }
    if (host.isClosed()) {
      return;
    }
    host.clients().endLongElection(nowMs, host.partition().isCutOff());
    boolean busy = isBusy(nowMs);
    host.step(new ReplicaEvent.Tick(nowMs));
    if (!busy && host.groupCommitLog().isIdle()) {
      host.groupCommitLog().dropRecentRecords();
    }
    host.work().stuckLeader().onTick(nowMs);
    host.work().effects().resendReportIfDue(nowMs);
    host.activity().setStreaming(host.replica().isStreaming() && !host.start().isWaiting());
    if (!busy) {
      host.releaseWorkIfDone();
    }
  }

  /** See {@link LogStartOffset#applyRetention}. */
  public void applyRetention(long completed) {
    try {
      expire(completed);
    } catch (DiskException e) {
      host.diskFailed(e);
    }
  }

  private void expire(long completed) {
    if (!host.start().applyRetention(completed)) {
      host.groupCommitLog().loads().afterLoad(new RetentionRetry(host, completed));
    }
  }

  private record RetentionRetry(ReplicaHost host, long completed) implements Runnable {
    @Override
    public void run() {
      if (!host.isClosed() && host.partition().leads() && host.partition().isOpened()) {
        new ReplicaUpkeep(host).applyRetention(completed);
      }
    }
  }

  /**
   * Frees the disk space and memory that the log reserves for appends and advances the recovery
   * point to the log end, if the replica has been idle long enough. Returns true if it did so.
   */
  public boolean releaseIdleResources(long nowMs) {
    long idleMs = host.services().context().settings().idleMs();
    if (host.isClosed() || !host.activity().isReleaseDue(nowMs, idleMs) || !isIdle(nowMs)) {
      return false;
    }
    host.activity().onReleased();
    try {
      host.log().releaseIdleResources();
      host.durability().onIdle();
      host.durability().storeEnd();
      host.replica().releaseMemory(host.log().history());
    } catch (DiskException e) {
      host.diskFailed(e);
    }
    return true;
  }
}

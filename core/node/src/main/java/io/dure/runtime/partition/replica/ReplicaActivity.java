package io.dure.runtime.partition.replica;

/**
 * The times of a replica's last event and tick, which determine its upkeep. Accessed only from the
 * partition's event loop.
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

  private long busyUntilMs;
  private boolean settled;
  private boolean streaming;
  private boolean resourcesReleased;
  private long tickedMs;

  /** Records an event. Returns true if the replica was idle before. */
  boolean onEvent(long nowMs) {
    boolean wasIdle = nowMs >= busyUntilMs;
    busyUntilMs = nowMs + BUSY_MS;
    settled = false;
    resourcesReleased = false;
    return wasIdle;
  }

  /** Returns whether the replica was streaming at its last tick, and ever since. */
  public boolean isStreaming() {
    return streaming;
  }

  void setStreaming(boolean isStreaming) {
    streaming = isStreaming;
  }

  boolean hadRecentEvent(long nowMs) {
    return nowMs < busyUntilMs;
  }

  void onTick(long nowMs, boolean isIdle) {
    tickedMs = nowMs;
    settled = nowMs >= busyUntilMs + SETTLE_MS && isIdle;
  }

  public long sinceTickMs(long nowMs) {
    return nowMs - tickedMs;
  }

  boolean isTickDue(long nowMs) {
    return !settled || sinceTickMs(nowMs) >= SETTLED_TICK_MS;
  }

  /** Returns true if the replica still has its resources after {@code idleMs} of inactivity. */
  boolean isReleaseDue(long nowMs, long idleMs) {
    return !resourcesReleased && nowMs >= busyUntilMs + idleMs;
  }

  void onReleased() {
    resourcesReleased = true;
  }
}

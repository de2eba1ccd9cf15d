package io.dure.runtime.partition.replica;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Queues the writes that arrive at a replica during an election, from the first fence until the new
 * leader is known. This usually takes a few milliseconds, whereas a client that receives
 * NOT_LEADER_OR_FOLLOWER without the new leader would back off for 100 ms. The queued batches are
 * part of their requests' memory, which limits them. Accessed only from the partition's event loop.
 *
 * <p>The pending appends of a fenced leader commit if it is reelected, and otherwise fail before
 * the log can be truncated. Coordinators hold no writes, because they reload their state in each
 * epoch.
 *
 * <p>A fenced leader holds writes for up to 500 ms, and serves committed records meanwhile.
 */
public final class LeaderChangeQueue {
  /** How long writes are queued after a failure. A longer election lacks replicas. */
  static final long MAX_WAIT_MS = 500;

  /** How long writes are queued in a planned election, which includes the leader's drain. */
  static final long MAX_PLANNED_WAIT_MS = LeaderDrain.MAX_WAIT_MS + 2_000;

  private static final long NONE = Long.MIN_VALUE;

  private final BooleanSupplier isStepping;
  private final ArrayDeque<Runnable> queued = new ArrayDeque<>(0);
  private long deadlineMs = NONE;
  private boolean deposed;
  private boolean isRunningQueued;

  /**
   * @param isStepping whether the effects of an event are running. A write that one of their
   *     responses causes must wait for the others.
   */
  LeaderChangeQueue(BooleanSupplier isStepping) {
    this.isStepping = isStepping;
  }

  /**
   * Starts queuing for an election. Another fence during the election does not extend the wait.
   *
   * @param untilMs the monotonic time at which the wait times out
   * @param led whether this replica was the leader until now
   */
  void begin(long untilMs, boolean led) {
    if (!isInProgress()) {
      deadlineMs = untilMs;
      deposed = led;
    }
  }

  public boolean isInProgress() {
    return deadlineMs != NONE;
  }

  /**
   * Returns true if an election is in progress and this replica was the previous leader, and
   * therefore has all committed records.
   */
  public boolean isInProgressForDeposedLeader() {
    return isInProgress() && deposed;
  }

  /** Returns true if no election is in progress and no write is queued. */
  boolean isIdle() {
    return !isInProgress() && queued.isEmpty();
  }

  boolean hasTimedOut(long nowMs) {
    return isInProgress() && nowMs >= deadlineMs;
  }

  /** Runs a write as soon as possible, but after all earlier ones. */
  public void submit(Runnable write) {
    if (isIdle() && !isStepping.getAsBoolean()) {
      write.run();
    } else {
      queued.add(write);
    }
  }

  void end() {
    deadlineMs = NONE;
  }

  /** Runs the queued writes in arrival order, unless an election is in progress. */
  void runQueued() {
    if (isRunningQueued) {
      return; // each write ends with this call, and the stack must not grow with the queue
    }
    isRunningQueued = true;
    while (!isInProgress() && !queued.isEmpty()) {
      queued.remove().run();
    }
    isRunningQueued = false;
  }
}

package io.dure.runtime.partition.replica;

import io.dure.memory.MemoryBudget;
import java.util.ArrayDeque;

/**
 * Queues the writes that arrive at a replica during an election, from the fencing of an epoch until
 * the new leader is known. This takes a few milliseconds for a planned election, whereas a client
 * that receives NOT_LEADER_OR_FOLLOWER without the new leader would back off for 100 ms. Accessed
 * only from the partition's event loop.
 */
public final class LeaderChangeQueue {
  /**
   * The maximum time for which writes are queued. A longer election is having trouble finding a
   * leader.
   */
  static final long MAX_WAIT_MS = 500;

  private static final long NONE = Long.MIN_VALUE;

  private record QueuedWrite(int sizeBytes, Runnable write) {}

  private final MemoryBudget budget;
  private final ArrayDeque<QueuedWrite> queued = new ArrayDeque<>(0);
  private long sinceMs = NONE;
  private boolean deposed;

  LeaderChangeQueue(MemoryBudget budget) {
    this.budget = budget;
  }

  /**
   * Starts queuing for an election. Another fence during the election does not extend the wait.
   *
   * @param led whether this replica was the leader until now
   */
  void begin(long nowMs, boolean led) {
    if (!isInProgress()) {
      sinceMs = nowMs;
      deposed = led;
    }
  }

  boolean isInProgress() {
    return sinceMs != NONE;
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
    return isInProgress() && nowMs - sinceMs >= MAX_WAIT_MS;
  }

  /** Queues {@code write}. Returns false without queuing if the caller must run it now. */
  boolean tryEnqueue(int sizeBytes, Runnable write) {
    if (!isInProgress() || !budget.fitsOrIsEmpty(sizeBytes)) {
      return false;
    }
    budget.add(sizeBytes);
    queued.add(new QueuedWrite(sizeBytes, write));
    return true;
  }

  void end() {
    sinceMs = NONE;
  }

  /** Runs the queued writes in arrival order, unless an election is in progress. */
  void drain() {
    while (!isInProgress() && !queued.isEmpty()) {
      QueuedWrite next = queued.remove();
      budget.release(next.sizeBytes());
      next.write().run();
    }
  }
}

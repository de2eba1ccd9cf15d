package io.dure.runtime.partition.replica;

import io.dure.runtime.loop.ByteBudget;
import java.util.ArrayDeque;

/**
 * Holds the writes that arrive at one replica during an election: from the fence of an epoch until
 * the new leader is known, which takes some milliseconds when the election was planned. A client
 * that gets NOT_LEADER_OR_FOLLOWER without the new leader would wait 100 ms before it retries.
 * Accessed only from the partition's event loop.
 */
public final class LeaderChangeQueue {
  /** Writes are held for this long at most; a longer election has trouble finding a leader. */
  static final long AT_MOST_MS = 500;

  private static final long NONE = Long.MIN_VALUE;

  private record Held(int sizeBytes, Runnable write) {}

  private final ByteBudget budget;
  private final ArrayDeque<Held> held = new ArrayDeque<>(0);
  private long sinceMs = NONE;
  private boolean deposed;

  LeaderChangeQueue(ByteBudget budget) {
    this.budget = budget;
  }

  /**
   * An election begins. Another fence during the election does not extend the wait.
   *
   * @param led whether this replica led until now
   */
  void begin(long nowMs, boolean led) {
    if (!isOn()) {
      sinceMs = nowMs;
      deposed = led;
    }
  }

  boolean isOn() {
    return sinceMs != NONE;
  }

  /**
   * Whether an election is on and this replica led before it, and so holds all committed records.
   */
  public boolean isOnForDeposed() {
    return isOn() && deposed;
  }

  /** Whether no election is on, and no write is held. */
  boolean isOver() {
    return !isOn() && held.isEmpty();
  }

  boolean isTooLong(long nowMs) {
    return isOn() && nowMs - sinceMs >= AT_MOST_MS;
  }

  /** Holds {@code write}. Returns false, and does nothing, if the caller has to run it now. */
  boolean tryEnqueue(int sizeBytes, Runnable write) {
    if (!isOn() || !budget.allows(sizeBytes)) {
      return false;
    }
    budget.take(sizeBytes);
    held.add(new Held(sizeBytes, write));
    return true;
  }

  void end() {
    sinceMs = NONE;
  }

  /** Runs the held writes in the order of their arrival, unless an election is on. */
  void drain() {
    while (!isOn() && !held.isEmpty()) {
      Held next = held.remove();
      budget.giveBack(next.sizeBytes());
      next.write().run();
    }
  }
}

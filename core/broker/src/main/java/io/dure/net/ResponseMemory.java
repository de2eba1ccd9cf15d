package io.dure.net;

import static io.dure.memory.Budget.RESPONSES;

import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import io.dure.memory.Reservation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the memory used by responses that clients have not read, across all connections.
 * Thread-safe.
 *
 * <p>Above half of the limit, a connection with unsent responses starts no further requests. Above
 * the limit, the connections that have gone longest without reading are closed. The size of a
 * response is unknown until it has been built, so waiting for memory instead would allow clients
 * that do not read to delay all other clients.
 */
final class ResponseMemory {
  /** Closes a connection. Called on any thread. */
  interface Holder {
    void evict();
  }

  /** The unsent responses of a connection whose socket is full. */
  private record Backlog(Holder holder, long bytes, long lastReadMs) {}

  private final MemoryBudget budget;
  private final long limitBytes;
  private final Map<Holder, Backlog> backlogs = new HashMap<>();
  private long backlogBytes;

  ResponseMemory(MemoryBudgets budgets) {
    this.budget = budgets.of(RESPONSES);
    this.limitBytes = budget.limitBytes();
  }

  Reservation newReservation() {
    return new Reservation(budget);
  }

  /** Returns whether more than half of the limit is in use. */
  boolean isScarce() {
    return budget.usedBytes() > limitBytes / 2;
  }

  /**
   * Records that a connection's socket is full, and evicts connections if the limit is exceeded.
   *
   * @param lastReadMs the time of the last successful write to the socket
   */
  void onBlocked(Holder holder, long bytes, long lastReadMs) {
    List<Holder> victims = new ArrayList<>(0);
    synchronized (this) {
      remove(holder);
      backlogs.put(holder, new Backlog(holder, bytes, lastReadMs));
      backlogBytes += bytes;
      while (isOverLimit()) {
        Holder victim = victim();
        remove(victim);
        victims.add(victim);
      }
    }
    victims.forEach(Holder::evict);
  }

  /**
   * The largest backlog is excluded, so that a single response that exceeds the limit can be sent.
   */
  private boolean isOverLimit() {
    return backlogBytes > limitBytes
        && backlogBytes - backlogs.values().stream().mapToLong(Backlog::bytes).max().orElse(0)
            > limitBytes;
  }

  /**
   * Selects a connection to evict. Backlogs far below the average are skipped, because closing
   * their connections would free little memory.
   */
  private Holder victim() {
    long leastBytes = backlogBytes / backlogs.size() / 2;
    return backlogs.values().stream()
        .filter(each -> each.bytes() >= leastBytes)
        .min(Comparator.comparingLong(Backlog::lastReadMs))
        .orElseThrow()
        .holder();
  }

  /** Removes a connection that has sent its responses or has been closed. */
  synchronized void remove(Holder holder) {
    Backlog backlog = backlogs.remove(holder);
    if (backlog != null) {
      backlogBytes -= backlog.bytes();
    }
  }
}

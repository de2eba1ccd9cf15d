package io.dure.net;

import static io.dure.base.MemoryShare.RESPONSES;

import io.dure.runtime.loop.MemoryAccounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the memory of responses that clients have not read, over all connections. Safe for all
 * threads.
 *
 * <p>From half of the limit on, a connection with unsent responses starts no further request. Above
 * the limit, the connections that have not read for longest are closed. The size of a response is
 * unknown until it exists, so waiting for memory instead would let clients that do not read delay
 * all others.
 */
final class ResponseMemory {
  /** Closes a connection. Called on any thread. */
  interface Holder {
    void evict();
  }

  /** The unsent responses of a connection whose socket is full. */
  private record Backlog(Holder holder, long bytes, long lastReadMs) {}

  private final MemoryAccounts accounts;
  private final long limitBytes;
  private final Map<Holder, Backlog> backlogs = new HashMap<>();
  private long backlogBytes;

  ResponseMemory(MemoryAccounts accounts) {
    this.accounts = accounts;
    this.limitBytes = accounts.limit(RESPONSES);
  }

  /** Counts more bytes, or fewer if {@code bytes} is negative. */
  void add(long bytes) {
    accounts.add(RESPONSES, bytes);
  }

  /** True if more than half of the limit is in use. */
  boolean isScarce() {
    return accounts.used(RESPONSES) > limitBytes / 2;
  }

  /**
   * Records that a connection's socket does not take its responses, and evicts connections if the
   * limit is exceeded.
   *
   * @param lastReadMs when the socket last took bytes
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

  /** The largest backlog does not count, so that one response above the limit can be sent. */
  private boolean isOverLimit() {
    return backlogBytes > limitBytes
        && backlogBytes - backlogs.values().stream().mapToLong(Backlog::bytes).max().orElse(0)
            > limitBytes;
  }

  /** Backlogs far below the average are spared: closing their connections would free little. */
  private Holder victim() {
    long leastBytes = backlogBytes / backlogs.size() / 2;
    return backlogs.values().stream()
        .filter(each -> each.bytes() >= leastBytes)
        .min(Comparator.comparingLong(Backlog::lastReadMs))
        .orElseThrow()
        .holder();
  }

  /** Forgets a connection that has sent its responses or is closed. */
  synchronized void remove(Holder holder) {
    Backlog backlog = backlogs.remove(holder);
    if (backlog != null) {
      backlogBytes -= backlog.bytes();
    }
  }
}

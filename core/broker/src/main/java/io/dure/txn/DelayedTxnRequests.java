package io.dure.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Requests that wait briefly for the previous transaction to complete, keyed by transactional ID.
 * Confined to its shard.
 *
 * <p>Every request that encounters an unfinished transaction waits for up to 1 s, so that the
 * client need not back off. The producer's later batches queue behind the first, because overtaking
 * it would be fatal for the producer.
 */
final class DelayedTxnRequests {
  private static final int MAX = 10_000;

  /**
   * @param untilMs the monotonic time at which the wait expires and the client must retry
   */
  record Parked(long ticket, TxnCommand command, long untilMs) {}

  private final Map<String, Deque<Parked>> byId = new TreeMap<>();
  private int count;

  /** Adds a request. Returns false if the limit has been reached. */
  boolean add(String transactionalId, Parked parked) {
    if (count >= MAX) {
      return false;
    }
    count++;
    byId.computeIfAbsent(transactionalId, _ -> new ArrayDeque<>()).add(parked);
    return true;
  }

  /** Removes and returns the requests for a transactional ID, in arrival order. */
  List<Parked> removeAll(String transactionalId) {
    Deque<Parked> taken = byId.remove(transactionalId);
    if (taken == null) {
      return List.of();
    }
    count -= taken.size();
    return List.copyOf(taken);
  }

  List<Parked> removeExpired(long nowMs) {
    if (count == 0) {
      return List.of();
    }
    List<Parked> overdue = new ArrayList<>();
    for (Deque<Parked> each : byId.values()) {
      each.removeIf(parked -> parked.untilMs() <= nowMs && overdue.add(parked));
    }
    byId.values().removeIf(Deque::isEmpty);
    count -= overdue.size();
    return List.copyOf(overdue);
  }
}

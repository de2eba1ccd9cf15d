package io.dure.share.host;

import io.dure.runtime.loop.Loop;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The members that fetch from a share-partition, and their waiting fetches. Their number is limited
 * by that of share sessions. Confined to the partition's event loop.
 */
final class Fetchers {
  /** The time after its last fetch at which a member without a waiting fetch is forgotten. */
  static final int IDLE_MS = 60_000;

  /**
   * @param minLogEnd the high watermark from which another attempt may succeed
   */
  private record Waiter(Loop caller, Runnable onAvailable, long minLogEnd) {}

  private final Map<String, Long> lastFetchMs = new HashMap<>();
  private final Map<String, Waiter> waiters = new LinkedHashMap<>();

  /** Records a fetch, and returns whether it is the member's first. */
  boolean onFetch(String memberId, long nowMs) {
    waiters.remove(memberId);
    return lastFetchMs.put(memberId, nowMs) == null;
  }

  void await(Deliveries.Demand demand, Loop caller, long minLogEnd) {
    waiters.put(demand.memberId(), new Waiter(caller, demand.onAvailable(), minLogEnd));
  }

  void remove(String memberId) {
    lastFetchMs.remove(memberId);
    wakeForgotten();
  }

  void removeIdle(long nowMs) {
    lastFetchMs.values().removeIf(lastMs -> nowMs - lastMs > IDLE_MS);
    wakeForgotten();
  }

  /** A waiter is never dropped silently, because its session relies on the signal. */
  private void wakeForgotten() {
    wakeIf((memberId, _) -> !lastFetchMs.containsKey(memberId));
  }

  int count() {
    return lastFetchMs.size();
  }

  boolean hasWaiters() {
    return !waiters.isEmpty();
  }

  /** Wakes the fetches that may succeed with this high watermark, the longest waiting first. */
  void wake(long logEnd) {
    wakeIf((_, waiter) -> waiter.minLogEnd() <= logEnd);
  }

  private void wakeIf(BiPredicate<String, Waiter> isDue) {
    for (var each = waiters.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<String, Waiter> entry = each.next();
      Waiter waiter = entry.getValue();
      if (isDue.test(entry.getKey(), waiter)) {
        each.remove();
        waiter.caller().execute(waiter.onAvailable());
      }
    }
  }

  void wakeAll() {
    wake(Long.MAX_VALUE);
  }
}

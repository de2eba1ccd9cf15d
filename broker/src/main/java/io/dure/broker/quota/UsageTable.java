package io.dure.broker.quota;

import io.dure.base.Identity;
import io.dure.runtime.loop.Loop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * What each client has used lately of one quota. Thread-safe.
 *
 * <p>A client whose bucket is full again is forgotten. While there are {@value #MOST} others,
 * further ones are counted together.
 */
final class UsageTable<K> {
  static final int MOST = 10_000;

  private final TokenBucket full;
  private final K others;
  private final long checkEveryMs;
  private final LongSupplier nowMs;
  private final Loop timers;
  private final Map<K, TokenBucket> used = new ConcurrentHashMap<>();

  /**
   * @param others stands for the clients that are counted together
   * @param timers the event loop on which clients are forgotten
   */
  UsageTable(QuotaWindow window, K others, LongSupplier nowMs, Loop timers) {
    this.full = TokenBucket.full(window);
    this.others = others;
    this.checkEveryMs = window.totalSeconds() * 1_000;
    this.nowMs = nowMs;
    this.timers = timers;
  }

  int size() {
    return used.size();
  }

  long waitMs(K client, double quota) {
    return used.getOrDefault(counted(client), full).waitMs(quota, nowMs.getAsLong());
  }

  /** Returns how long the client has to wait after this use. */
  long count(K client, double amount, double quota) {
    K counted = counted(client);
    long now = nowMs.getAsLong();
    TokenBucket first = full.take(amount, quota, now);
    TokenBucket left = used.merge(counted, first, (before, _) -> before.take(amount, quota, now));
    if (Identity.same(left, first)) { // the client was not in the table
      timers.schedule(checkEveryMs, () -> forget(counted));
    }
    return left.waitMs(quota, now);
  }

  private K counted(K client) {
    return used.size() < MOST || used.containsKey(client) ? client : others;
  }

  private void forget(K client) {
    TokenBucket left =
        used.computeIfPresent(
            client, (_, bucket) -> bucket.isFull(nowMs.getAsLong()) ? null : bucket);
    if (left != null) {
      timers.schedule(checkEveryMs, () -> forget(client));
    }
  }
}

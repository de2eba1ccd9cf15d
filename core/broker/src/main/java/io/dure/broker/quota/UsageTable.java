package io.dure.broker.quota;

import io.dure.base.Identity;
import io.dure.base.TokenBucket;
import io.dure.runtime.loop.Loop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Tracks each client's recent usage of one quota. Thread-safe.
 *
 * <p>A client is removed once its bucket is full again. While the table contains {@value
 * #MAX_CLIENTS} clients, additional clients share a single bucket.
 *
 * <p>Kafka uses a token bucket for partition mutations and a sampled rate for the other quotas.
 * With a sampled rate, a client that has waited for the full throttle time may be throttled again.
 */
final class UsageTable<K> {
  static final int MAX_CLIENTS = 10_000;

  private final TokenBucket full;
  private final K others;
  private final long checkEveryMs;
  private final LongSupplier nowMs;
  private final Loop timers;
  private final Map<K, TokenBucket> used = new ConcurrentHashMap<>();

  /**
   * @param others the key for the clients that share a single bucket
   * @param timers the event loop on which idle clients are removed
   */
  UsageTable(QuotaWindow window, K others, LongSupplier nowMs, Loop timers) {
    this.full = TokenBucket.full(window.totalSeconds() * 1_000);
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

  /** Records usage and returns the resulting throttle time. */
  long count(K client, double amount, double quota) {
    K counted = counted(client);
    long now = nowMs.getAsLong();
    TokenBucket first = full.take(amount, quota, now);
    TokenBucket left = used.merge(counted, first, (before, _) -> before.take(amount, quota, now));
    if (Identity.same(left, first)) { // the client was not in the table
      timers.schedule(checkEveryMs, () -> removeIfIdle(counted));
    }
    return left.waitMs(quota, now);
  }

  private K counted(K client) {
    return used.size() < MAX_CLIENTS || used.containsKey(client) ? client : others;
  }

  private void removeIfIdle(K client) {
    TokenBucket left =
        used.computeIfPresent(
            client, (_, bucket) -> bucket.isFull(nowMs.getAsLong()) ? null : bucket);
    if (left != null) {
      timers.schedule(checkEveryMs, () -> removeIfIdle(client));
    }
  }
}

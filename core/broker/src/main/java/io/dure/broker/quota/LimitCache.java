package io.dure.broker.quota;

import io.dure.base.Identity;
import io.dure.metadata.QuotasImage;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Caches the quota that applies to each key until the quotas change. Thread-safe. */
final class LimitCache<K, L> {
  private static final int MAX_ENTRIES = 10_000;

  /** Finds the quota that applies, if any. */
  interface Search<K, L> {
    Optional<L> find(QuotasImage quotas, K key);
  }

  /**
   * @param quotas the quotas from which the limit was resolved
   */
  private record Found<L>(QuotasImage quotas, Optional<L> limit) {}

  private final Search<K, L> search;
  private final Map<K, Found<L>> known = new ConcurrentHashMap<>();

  LimitCache(Search<K, L> search) {
    this.search = search;
  }

  Optional<L> of(QuotasImage quotas, K key) {
    Found<L> found = known.get(key);
    if (found == null || !Identity.same(found.quotas(), quotas)) {
      if (known.size() >= MAX_ENTRIES) {
        known.clear();
      }
      found = new Found<>(quotas, search.find(quotas, key));
      known.put(key, found);
    }
    return found.limit();
  }
}

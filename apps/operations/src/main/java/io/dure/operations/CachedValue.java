package io.dure.operations;

import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A value that is expensive to load. It is kept for five times as long as it took to load, within
 * bounds, so that open pages cannot keep a large cluster busy. One thread loads at a time, and the
 * others use the previous value meanwhile. Thread-safe.
 */
final class CachedValue<T> {
  private static final long MIN_LIFETIME_MS = 4_000;
  private static final long MAX_LIFETIME_MS = 30_000;

  private record Entry<T>(T value, long loadedMs, long lifetimeMs) {}

  private final LongSupplier wallMs;
  private final ReentrantLock loading = new ReentrantLock();
  private volatile Optional<Entry<T>> entry = Optional.empty();

  CachedValue(LongSupplier wallMs) {
    this.wallMs = wallMs;
  }

  T get(Supplier<T> load) {
    Optional<Entry<T>> known = entry;
    if (known.isEmpty()) {
      loading.lock();
    } else if (isFresh(known.get()) || !loading.tryLock()) {
      return known.get().value();
    }
    try {
      return entry.filter(this::isFresh).orElseGet(() -> reload(load)).value();
    } finally {
      loading.unlock();
    }
  }

  private Entry<T> reload(Supplier<T> load) {
    long startMs = wallMs.getAsLong();
    T value = load.get();
    long endMs = wallMs.getAsLong();
    var loaded =
        new Entry<>(
            value, endMs, Math.clamp(5 * (endMs - startMs), MIN_LIFETIME_MS, MAX_LIFETIME_MS));
    entry = Optional.of(loaded);
    return loaded;
  }

  private boolean isFresh(Entry<T> known) {
    return Math.abs(wallMs.getAsLong() - known.loadedMs()) < known.lifetimeMs();
  }

  /** Discards the value, including one that is being loaded. */
  void invalidate() {
    loading.lock();
    try {
      entry = Optional.empty();
    } finally {
      loading.unlock();
    }
  }
}

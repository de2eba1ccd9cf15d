package io.dure.runtime.clients;

import io.dure.rpc.ClientStatus.Count;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counters with rates that cover the current window and the previous one. The windows advance when
 * the meter is used, so it needs no timer. Thread-safe without locks; a race can distort a rate
 * briefly, but not a total.
 */
final class Meter {
  private static final long WINDOW_MS = 10_000;
  private static final long MIN_PERIOD_MS = 1_000;

  /**
   * The totals now, at the start of this window and of the previous one; then this window's start.
   */
  private final AtomicLongArray cells;

  private final int size;
  private final long firstMs;

  Meter(int size, long nowMs) {
    this.size = size;
    this.firstMs = nowMs;
    this.cells = new AtomicLongArray(3 * size + 1);
    cells.set(3 * size, nowMs);
  }

  void advance(long nowMs) {
    long startMs = cells.get(3 * size);
    long windows = (nowMs - startMs) / WINDOW_MS;
    if (windows > 0 && cells.compareAndSet(3 * size, startMs, startMs + windows * WINDOW_MS)) {
      for (int i = 0; i < size; i++) {
        long total = cells.get(i);
        cells.set(2 * size + i, windows == 1 ? cells.get(size + i) : total);
        cells.set(size + i, total);
      }
    }
  }

  void add(int counter, long amount) {
    cells.getAndAdd(counter, amount);
  }

  void absorb(Meter other, long nowMs) {
    advance(nowMs);
    other.advance(nowMs);
    for (int i = 0; i < 3 * size; i++) {
      cells.getAndAdd(i, other.cells.get(i));
    }
  }

  long total(int counter) {
    return cells.get(counter);
  }

  Count count(int counter, long nowMs) {
    advance(nowMs);
    long periodMs = nowMs - Math.max(firstMs, cells.get(3 * size) - WINDOW_MS);
    long before = cells.get(2 * size + counter);
    long total = total(counter);
    return new Count(total, (total - before) * 1_000.0 / Math.max(MIN_PERIOD_MS, periodMs));
  }
}

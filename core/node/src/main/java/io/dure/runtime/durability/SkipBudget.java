package io.dure.runtime.durability;

/**
 * Decides from which size the waiting appends of a log skip the journal. The journal saves
 * operations and costs bytes, so the operations that the device can spare are spent on saving
 * bytes: as many flushes as it could perform one after another. Thread-safe, and shared by all
 * event loops.
 *
 * <p>Each flush of a journaled log is charged the median time of a flush, and at least 2 ms.
 * Operations are spare while these charges fit into the elapsed time.
 */
public final class SkipBudget {
  /** The size that skips the journal within the budget. Less saves too few bytes for a flush. */
  static final int SMALL_BYTES = 40 << 10;

  /** The size that always skips the journal, because writing it twice takes longer than a flush. */
  static final int LARGE_BYTES = 256 << 10;

  /**
   * A flush takes up to five operations, and the smallest cloud volumes allow 3,000 a second,
   * however quickly they respond.
   */
  static final int MIN_FLUSH_MS = 2;

  /** How far the flushes may run ahead of the budget, or behind it. */
  private static final long SLACK_MS = 100;

  private static final double MEDIAN_STEP = 1.02;

  /** Approaches the median, which the pauses of a volume that grants bursts do not affect. */
  private double flushMs = MIN_FLUSH_MS;

  private volatile double spentUntilMs = Double.NEGATIVE_INFINITY;

  /** Counts a flush of a journaled log, whatever its cause. */
  synchronized void onFlushStarted(long nowMs) {
    spentUntilMs = Math.clamp(spentUntilMs, nowMs - SLACK_MS, nowMs + SLACK_MS) + flushMs;
  }

  synchronized void onFlushed(long tookMs) {
    flushMs =
        Math.max(MIN_FLUSH_MS, tookMs > flushMs ? flushMs * MEDIAN_STEP : flushMs / MEDIAN_STEP);
  }

  int skipBytes(long nowMs) {
    return spentUntilMs <= nowMs ? SMALL_BYTES : LARGE_BYTES;
  }
}

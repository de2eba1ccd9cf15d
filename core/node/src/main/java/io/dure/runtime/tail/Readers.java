package io.dure.runtime.tail;

/**
 * Remembers, across the segments of one log, whether its readers gain from a larger cache. Guarded
 * by the {@link ChunkPool}.
 */
final class Readers {
  private long behindUntilMs = Long.MIN_VALUE;

  void onBehind(long untilMs) {
    behindUntilMs = untilMs;
  }

  boolean areBehind(long nowMs) {
    return nowMs < behindUntilMs;
  }
}

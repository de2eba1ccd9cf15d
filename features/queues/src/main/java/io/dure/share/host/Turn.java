package io.dure.share.host;

/**
 * The time for which a busy share-partition stays loaded while others wait for its memory. It
 * begins with the first delivery. Afterward deliveries can be paused, so that the locks end.
 */
final class Turn {
  private static final int LENGTH_MS = 5_000;

  /** A pause ends by itself unless it is requested again within this time. */
  private static final int PAUSE_MS = 2 * LoopSharePartitions.MAX_RECLAIM_DELAY_MS;

  private long endMs = Long.MAX_VALUE;
  private long pausedSinceMs;
  private long pausedUntilMs = Long.MIN_VALUE;

  void onDelivery(long nowMs) {
    endMs = Math.min(endMs, nowMs + LENGTH_MS);
  }

  boolean hasBegun() {
    return endMs != Long.MAX_VALUE;
  }

  long endMs() {
    return endMs;
  }

  long pausedUntilMs() {
    return pausedUntilMs;
  }

  boolean isPaused(long nowMs) {
    return nowMs < pausedUntilMs;
  }

  /** Pauses deliveries. Returns false if that has lasted for a turn, as it does with long jobs. */
  boolean pause(long nowMs) {
    pausedSinceMs = isPaused(nowMs) ? pausedSinceMs : nowMs;
    pausedUntilMs = nowMs + PAUSE_MS;
    return nowMs - pausedSinceMs < LENGTH_MS;
  }
}

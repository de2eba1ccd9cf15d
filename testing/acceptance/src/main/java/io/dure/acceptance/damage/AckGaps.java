package io.dure.acceptance.damage;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the longest time without an acknowledgement in any partition while two healthy brokers
 * could reach each other. Thread-safe.
 */
final class AckGaps {
  private final Map<Series, Long> lastNs = new HashMap<>();
  private boolean measuring;
  private int round;
  private long longestNs;
  private String longest = "none";

  /** Starts or resumes measuring. */
  synchronized void begin(int newRound) {
    round = newRound;
    long nowNs = System.nanoTime();
    if (!measuring) {
      lastNs.replaceAll((_, _) -> nowNs);
    }
    measuring = true;
  }

  /** Suspends measuring, because a majority may be unavailable. */
  synchronized void suspend() {
    long nowNs = System.nanoTime();
    lastNs.forEach((series, since) -> note(series, nowNs - since));
    measuring = false;
  }

  synchronized void acknowledged(Series series) {
    long nowNs = System.nanoTime();
    Long before = lastNs.put(series, nowNs);
    if (before != null) {
      note(series, nowNs - before);
    }
  }

  private void note(Series series, long tookNs) {
    if (measuring && tookNs > longestNs) {
      longestNs = tookNs;
      longest = "%d ms on %s in round %d".formatted(tookNs / 1_000_000, series, round);
    }
  }

  synchronized String longest() {
    return longest;
  }
}

package io.dure.acceptance.damage;

import java.util.HashMap;
import java.util.Map;

/**
 * The longest time in which a partition acknowledged nothing, while two complete brokers reached
 * each other. Any thread.
 */
final class Silence {
  private final Map<Series, Long> lastNs = new HashMap<>();
  private boolean counts;
  private int round;
  private long longestNs;
  private String longest = "none";

  /** From now on it counts. */
  synchronized void begin(int newRound) {
    round = newRound;
    long nowNs = System.nanoTime();
    if (!counts) {
      lastNs.replaceAll((_, _) -> nowNs);
    }
    counts = true;
  }

  /** There may be no majority from now on. */
  synchronized void suspend() {
    long nowNs = System.nanoTime();
    lastNs.forEach((series, since) -> note(series, nowNs - since));
    counts = false;
  }

  synchronized void acknowledged(Series series) {
    long nowNs = System.nanoTime();
    Long before = lastNs.put(series, nowNs);
    if (before != null) {
      note(series, nowNs - before);
    }
  }

  private void note(Series series, long tookNs) {
    if (counts && tookNs > longestNs) {
      longestNs = tookNs;
      longest = "%d ms of %s in round %d".formatted(tookNs / 1_000_000, series, round);
    }
  }

  synchronized String longest() {
    return longest;
  }
}

package io.dure.backup.sweep;

import io.dure.runtime.loop.Async;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Limits the time that a sweep spends on rewrites, so that they delay neither the check nor a purge
 * for long. The next sweep continues with the first series that got no time. Confined to the home
 * event loop.
 */
final class RewriteBudget {
  private static final long LIMIT_MS = 120_000;

  private final LongSupplier nowMs;
  private String firstKey = "";
  private Optional<String> firstOmitted = Optional.empty();
  private long spentMs;
  private long countedMs;
  private int running;

  RewriteBudget(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  void beginSweep() {
    firstKey = firstOmitted.orElse("");
    firstOmitted = Optional.empty();
    spentMs = 0;
  }

  /**
   * Runs as many of the rewrites of some chunks as fit.
   *
   * @param key the position of these chunks in the listing
   */
  Async<Async.Unit> run(String key, List<Async<Async.Unit>> steps) {
    if (steps.isEmpty() || key.compareTo(firstKey) < 0) {
      return Async.DONE;
    }
    if (isSpent()) {
      firstOmitted = firstOmitted.filter(it -> it.compareTo(key) < 0).or(() -> Optional.of(key));
      return Async.DONE;
    }
    addRunning(1);
    return Async.each(steps, 1, it -> isSpent() ? Async.DONE : it).always(() -> addRunning(-1));
  }

  private boolean isSpent() {
    return totalMs() >= LIMIT_MS;
  }

  private long totalMs() {
    return spentMs + (running > 0 ? nowMs.getAsLong() - countedMs : 0);
  }

  private void addRunning(int change) {
    spentMs = totalMs();
    countedMs = nowMs.getAsLong();
    running += change;
  }
}

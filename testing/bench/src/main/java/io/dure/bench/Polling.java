package io.dure.bench;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** The pauses of one wait for a cluster, which fails instead of lasting forever. */
final class Polling {
  private static final Duration LIMIT = Duration.ofMinutes(30);

  private final String awaited;
  private final int intervalMs;
  private final long deadlineNs = System.nanoTime() + LIMIT.toNanos();

  Polling(String awaited, int intervalMs) {
    this.awaited = awaited;
    this.intervalMs = intervalMs;
  }

  void pause() throws InterruptedException, TimeoutException {
    if (System.nanoTime() - deadlineNs > 0) {
      throw new TimeoutException("waited " + LIMIT.toMinutes() + " minutes for " + awaited);
    }
    Thread.sleep(intervalMs);
  }
}

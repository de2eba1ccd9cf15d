package io.dure.acceptance;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits for a condition with a timeout. */
public final class Await {
  /** A condition that is polled. */
  public interface Condition {
    boolean isMet() throws Exception;
  }

  private static final long PAUSE_MS = 50;

  private Await() {}

  /**
   * Polls the condition until it is true. An exception counts as false.
   *
   * @param details describes the current state for the timeout message
   * @return the elapsed time in milliseconds
   */
  public static long until(
      String what, Duration timeout, Condition condition, Supplier<String> details)
      throws InterruptedException, TimeoutException {
    long startNs = System.nanoTime();
    Exception last = null;
    while (true) {
      try {
        last = null;
        if (condition.isMet()) {
          return (System.nanoTime() - startNs) / 1_000_000;
        }
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        last = e;
      }
      if (System.nanoTime() - startNs > timeout.toNanos()) {
        String why = last == null ? "" : "; " + last;
        throw new TimeoutException(
            "%s: timed out after %d s; %s%s"
                .formatted(what, timeout.toSeconds(), details.get(), why));
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  public static long until(String what, Duration timeout, Condition condition)
      throws InterruptedException, TimeoutException {
    return until(what, timeout, condition, () -> "no further details");
  }
}

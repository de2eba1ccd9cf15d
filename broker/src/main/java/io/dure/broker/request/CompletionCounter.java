package io.dure.broker.request;

import io.dure.base.Check;

/**
 * Counts the unfinished parts of one response and runs {@code done} when none is left. Confined to
 * one event loop.
 */
public final class CompletionCounter {
  private final Runnable done;
  private int open = 1; // the creator's own part, closed after it has opened all others

  public CompletionCounter(Runnable done) {
    this.done = done;
  }

  public void open() {
    open++;
  }

  public void close() {
    open--;
    Check.that(open >= 0, "closed more often than opened");
    if (open == 0) {
      done.run();
    }
  }
}

package io.dure.broker.request;

import io.dure.base.Check;

/**
 * Counts the pending parts of a response and runs {@code done} when all have completed. Confined to
 * one event loop.
 */
public final class CompletionCounter {
  private final Runnable done;
  private int open = 1; // the creator's part, which it closes after opening all others

  public CompletionCounter(Runnable done) {
    this.done = done;
  }

  public void open() {
    open++;
  }

  public void close() {
    open--;
    Check.that(open >= 0, "closed more times than opened");
    if (open == 0) {
      done.run();
    }
  }
}

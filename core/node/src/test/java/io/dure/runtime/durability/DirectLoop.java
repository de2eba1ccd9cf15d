package io.dure.runtime.durability;

import io.dure.runtime.loop.Loop;

/** A loop that runs every task immediately. */
final class DirectLoop implements Loop {
  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public boolean isCurrent() {
    return true;
  }

  @Override
  public void atTurnEnd(Runnable task) {
    task.run();
  }

  @Override
  public void schedule(long delayMs, Runnable task) {
    task.run();
  }
}

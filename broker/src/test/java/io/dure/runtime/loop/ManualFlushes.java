package io.dure.runtime.loop;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/** Runs a flush when the test says so. */
public final class ManualFlushes implements FlushQueue {
  private final ArrayDeque<Runnable> works = new ArrayDeque<>();

  @Override
  public void submit(Runnable work, Executor owner, Runnable done) {
    works.add(() -> {
      work.run();
      owner.execute(done);
    });
  }

  /** The process is over: what was not run never will be. */
  public void forget() {
    works.clear();
  }

  void runOne() {
    works.remove().run();
  }

  public void runAll() {
    while (!works.isEmpty()) {
      runOne();
    }
  }
}

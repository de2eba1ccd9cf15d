package io.dure.sim.combined;

import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import java.util.function.Supplier;

/** Steps of clients that are repeated until they are stopped. */
final class Tasks {
  private final Run run;
  private final SimRng rng;
  private boolean isStopped;
  private int running;

  Tasks(Run run) {
    this.run = run;
    rng = run.rng().split();
  }

  /** Runs a step, and repeats it after a random pause. */
  void repeat(String name, long maxPauseMs, Supplier<Async<?>> step) {
    if (isStopped) {
      return;
    }
    running++;
    Async.DONE
        .then(_ -> step.get())
        .onFailure(e -> run.trace().log("app", () -> name + " fails: " + e.text()))
        .andAlways(() -> {
          running--;
          run.scheduler()
              .afterMs(
                  rng.between(maxPauseMs / 4, maxPauseMs), () -> repeat(name, maxPauseMs, step));
        });
  }

  void stop() {
    isStopped = true;
  }

  boolean isIdle() {
    return running == 0;
  }
}

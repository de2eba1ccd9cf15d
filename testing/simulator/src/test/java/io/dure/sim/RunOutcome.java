package io.dure.sim;

import io.dure.sim.Simulation.Stats;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The outcome of one seed. */
sealed interface RunOutcome {
  record Passed(Stats stats) implements RunOutcome {}

  record Failed(Throwable cause) implements RunOutcome {}

  /**
   * The run exceeded its limit of real time.
   *
   * @param cause has the run's stack at that moment
   * @param isStillRunning whether it loops within one step, where it cannot be interrupted
   */
  record TimedOut(Throwable cause, boolean isStillRunning) implements RunOutcome {}

  /** Performs a run on a thread of its own, so that the caller outlives any failure. */
  static RunOutcome of(Callable<Stats> run, Duration limit) throws InterruptedException {
    var task = new FutureTask<>(run);
    Thread thread = Thread.ofPlatform().name("simulation").daemon().start(task);
    try {
      return new Passed(task.get(limit.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException _) {
      return new Failed(task.exceptionNow());
    } catch (TimeoutException _) {
      var cause = new TimeoutException("the run did not end within " + limit.toSeconds() + " s");
      cause.setStackTrace(thread.getStackTrace());
      thread.interrupt();
      return new TimedOut(cause, !thread.join(limit.dividedBy(10)));
    }
  }
}

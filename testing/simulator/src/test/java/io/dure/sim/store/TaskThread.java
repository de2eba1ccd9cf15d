package io.dure.sim.store;

import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Runs a blocking task in steps. Either the task or the simulation runs, never both, so a run stays
 * deterministic.
 */
final class TaskThread {
  /** Unwinds a task at the end of a run. No handler in the product catches an error. */
  private static final class Abandoned extends Error {
    private static final long serialVersionUID = 1;
  }

  private final Semaphore taskTurn = new Semaphore(0);
  private final Semaphore simulationTurn = new Semaphore(0);
  private final Thread thread;
  private Optional<Throwable> failure = Optional.empty();
  private boolean isStarted;
  private boolean isFinished;
  private boolean isAbandoned;

  TaskThread(Runnable task) {
    thread = Thread.ofVirtual().unstarted(() -> run(task));
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      failure = Optional.of(e);
    } finally {
      isFinished = true;
      simulationTurn.release();
    }
  }

  /** Runs the task until it suspends itself or ends, and returns whether it has ended. */
  boolean step() {
    if (isStarted) {
      taskTurn.release();
    } else {
      isStarted = true;
      thread.start();
    }
    simulationTurn.acquireUninterruptibly();
    if (failure.isPresent() && !isAbandoned) {
      throw new AssertionError("a task of the store has failed: " + failure.get(), failure.get());
    }
    return isFinished;
  }

  /** Called by the task. Returns in the next {@link #step}. */
  void suspend() {
    if (!isAbandoned) {
      simulationTurn.release();
      taskTurn.acquireUninterruptibly();
    }
    if (isAbandoned) {
      throw new Abandoned();
    }
  }

  /** Ends a suspended task, whose thread would otherwise keep the whole run in memory. */
  void abandon() {
    isAbandoned = true;
    if (!isFinished) {
      step();
    }
  }
}

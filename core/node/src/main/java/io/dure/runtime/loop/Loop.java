package io.dure.runtime.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * An event loop as seen by its hosts. Tasks run one at a time, in the order in which they were
 * posted. A turn is everything between two waits: ready sockets, posted tasks, due timers, and the
 * tasks of {@link #atTurnEnd}.
 */
public interface Loop extends Executor {
  /**
   * Posts a task. Callable from any thread. A task that the loop posts to itself runs later in the
   * same turn.
   */
  @Override
  void execute(Runnable task);

  /** Returns true if the caller is running on this loop. */
  boolean isCurrent();

  /** Runs {@code task} once at the end of the current turn. Called only on the loop. */
  void atTurnEnd(Runnable task);

  /**
   * Runs {@code task} once on this loop, after at least {@code delayMs}. Callable from any thread.
   */
  void schedule(long delayMs, Runnable task);

  /**
   * Like {@link #schedule}, for a task that is usually canceled. Returns an action that cancels it.
   * Both must be called on the loop.
   */
  default Runnable scheduleTimeout(long delayMs, Runnable task) {
    var wanted = new ArrayList<>(List.of(task));
    schedule(delayMs, () -> List.copyOf(wanted).forEach(Runnable::run));
    return wanted::clear;
  }

  /** Runs {@code task} now if called on this loop, and posts it otherwise. */
  default void run(Runnable task) {
    if (isCurrent()) {
      task.run();
    } else {
      execute(task);
    }
  }

  /**
   * Like {@link #run}, for work of which one request can cause thousands of pieces. A turn spends a
   * limited time on these tasks, and leaves the rest to the next turns. They keep their order, but
   * other tasks may overtake them.
   */
  default void runPaced(Runnable task) {
    run(task);
  }

  /**
   * Passes {@code outcome} to {@code done} on {@code caller}, immediately if {@code caller} is the
   * current thread's event loop.
   */
  static <T> void reply(Executor caller, Consumer<T> done, T outcome) {
    if (caller instanceof Loop loop && loop.isCurrent()) {
      done.accept(outcome);
    } else {
      caller.execute(() -> done.accept(outcome));
    }
  }
}

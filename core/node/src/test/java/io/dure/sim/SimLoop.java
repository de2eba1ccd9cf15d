package io.dure.sim;

import io.dure.base.DiskException;
import io.dure.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * An event loop of a simulated node, in virtual time. It pauses while the node is frozen and stops
 * when the node dies.
 *
 * <p>A turn takes effect at once, and the loop is then busy for the duration of that turn. Tasks
 * and timers accumulate in the meantime, and run together in the next turn.
 */
public final class SimLoop implements Loop {
  /** Decides how long the turns of a loop take. */
  public interface Timing {
    /** Called before a turn. The result is called after it, and returns microseconds. */
    LongSupplier begin();
  }

  /** The duration of a turn that waits for a stalled disk, until {@link #unblock}. */
  static final long BLOCKED = -1;

  private final SimScheduler scheduler;
  private final Timing timing;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> dueTimers = new ArrayDeque<>();
  private List<Runnable> turnEndTasks = new ArrayList<>();
  private boolean turnDue;
  private boolean running;
  private long busyUntilUs;
  private long turns;
  private boolean blocked;
  private boolean frozen;
  private boolean dead;
  private Runnable afterTurn = () -> {};
  private Optional<Consumer<DiskException>> onDiskFailure = Optional.empty();

  /** Creates a loop whose turns take no time. */
  public SimLoop(SimScheduler scheduler) {
    this(scheduler, () -> () -> 0);
  }

  SimLoop(SimScheduler scheduler, Timing timing) {
    this.scheduler = scheduler;
    this.timing = timing;
  }

  @Override
  public void execute(Runnable task) {
    if (dead) {
      return;
    }
    tasks.add(task);
    if (!running) {
      wake();
    }
  }

  @Override
  public boolean isCurrent() {
    return running;
  }

  @Override
  public void atTurnEnd(Runnable task) {
    turnEndTasks.add(task);
  }

  @Override
  public void schedule(long delayMs, Runnable task) {
    scheduler.afterMs(
        delayMs,
        () -> {
          if (!dead) {
            dueTimers.add(task);
            wake();
          }
        });
  }

  /** Runs {@code task} after every turn. */
  public void afterEachTurn(Runnable task) {
    afterTurn = task;
  }

  /** Sets the handler that stops the node when its disk fails. Without a handler, the run fails. */
  public void onDiskFailure(Consumer<DiskException> handler) {
    onDiskFailure = Optional.of(handler);
  }

  public void freeze() {
    frozen = true;
  }

  public void thaw() {
    frozen = false;
    wake();
  }

  /** Returns the number of tasks that have been posted and have not run yet. */
  public int waitingTasks() {
    return tasks.size();
  }

  /** Returns the number of turns that have ended. */
  long turns() {
    return blocked || scheduler.nowUs() < busyUntilUs ? turns - 1 : turns;
  }

  /** Ends a turn that has waited for the disk. */
  void unblock() {
    blocked = false;
    wake();
  }

  public void die() {
    dead = true;
    tasks.clear();
    dueTimers.clear();
    turnEndTasks.clear();
  }

  private void wake() {
    if (!turnDue && !frozen && !blocked) {
      turnDue = true;
      scheduler.afterUs(Math.max(1, busyUntilUs - scheduler.nowUs()), this::turn);
    }
  }

  private void turn() {
    turnDue = false;
    if (dead || frozen) {
      return;
    }
    running = true;
    LongSupplier durationUs = timing.begin();
    try {
      while (!tasks.isEmpty() || !dueTimers.isEmpty() || !turnEndTasks.isEmpty()) {
        runAll(tasks);
        runAll(dueTimers);
        if (dead) {
          return;
        }
        List<Runnable> now = turnEndTasks;
        turnEndTasks = new ArrayList<>();
        for (Runnable end : now) {
          end.run();
        }
      }
    } catch (DiskException e) {
      onDiskFailure.orElseThrow(() -> e).accept(e);
      return;
    } finally {
      running = false;
    }
    long us = durationUs.getAsLong();
    turns++;
    blocked = us == BLOCKED;
    busyUntilUs = scheduler.nowUs() + us;
    afterTurn.run();
  }

  private static void runAll(ArrayDeque<Runnable> queue) {
    for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
      task.run();
    }
  }
}

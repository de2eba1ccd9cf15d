package io.dure.sim;

import io.dure.base.DiskException;
import io.dure.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An event loop of a simulated node, in virtual time. It pauses while the node is frozen and stops
 * when the node dies.
 */
public final class SimLoop implements Loop {
  private final SimScheduler scheduler;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private List<Runnable> turnEndTasks = new ArrayList<>();
  private boolean turnDue;
  private boolean running;
  private boolean frozen;
  private boolean dead;
  private Runnable afterTurn = () -> {};
  private Optional<Consumer<DiskException>> onDiskFailure = Optional.empty();

  public SimLoop(SimScheduler scheduler) {
    this.scheduler = scheduler;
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
    scheduler.afterMs(delayMs, () -> execute(task));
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

  public void die() {
    dead = true;
    tasks.clear();
    turnEndTasks.clear();
  }

  private void wake() {
    if (!turnDue && !frozen) {
      turnDue = true;
      scheduler.afterUs(1, this::turn);
    }
  }

  private void turn() {
    turnDue = false;
    if (dead || frozen) {
      return;
    }
    running = true;
    try {
      while (!tasks.isEmpty() || !turnEndTasks.isEmpty()) {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          task.run();
          if (dead) {
            return;
          }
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
    afterTurn.run();
  }
}

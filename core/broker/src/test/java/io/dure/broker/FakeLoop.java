package io.dure.broker;

import io.dure.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * An event loop whose clock is advanced only by the test. The test thread acts as the loop thread.
 */
public final class FakeLoop implements Loop {
  private record ScheduledTask(long atMs, long order, Runnable task) {}

  private final Queue<Runnable> posted = new ArrayDeque<>();
  private final PriorityQueue<ScheduledTask> timers =
      new PriorityQueue<>(
          Comparator.comparingLong(ScheduledTask::atMs).thenComparingLong(ScheduledTask::order));
  private long nowMs = 1_000;
  private long order;
  private long firedTimers;

  public long nowMs() {
    return nowMs;
  }

  @Override
  public void execute(Runnable task) {
    posted.add(task);
  }

  @Override
  public boolean isCurrent() {
    return true;
  }

  @Override
  public void atTurnEnd(Runnable task) {
    posted.add(task);
  }

  @Override
  public void schedule(long delayMs, Runnable task) {
    timers.add(new ScheduledTask(nowMs + delayMs, order++, task));
  }

  @Override
  public Runnable scheduleTimeout(long delayMs, Runnable task) {
    var timer = new ScheduledTask(nowMs + delayMs, order++, task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  public int timers() {
    return timers.size();
  }

  public long firedTimers() {
    return firedTimers;
  }

  /** Runs the posted tasks, including any tasks that they post. */
  public void turn() {
    while (!posted.isEmpty()) {
      posted.remove().run();
    }
  }

  public void advance(long ms) {
    long end = nowMs + ms;
    turn();
    while (!timers.isEmpty() && timers.peek().atMs() <= end) {
      ScheduledTask due = timers.remove();
      nowMs = Math.max(nowMs, due.atMs());
      firedTimers++;
      due.task().run();
      turn();
    }
    nowMs = end;
  }
}

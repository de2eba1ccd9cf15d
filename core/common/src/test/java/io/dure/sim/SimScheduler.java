package io.dure.sim;

import java.util.PriorityQueue;

/** Virtual time. Runs scheduled tasks in time order; ties are broken by scheduling order. */
public final class SimScheduler {
  private record ScheduledTask(long atUs, long number, Runnable work)
      implements Comparable<ScheduledTask> {
    @Override
    public int compareTo(ScheduledTask other) {
      int byTime = Long.compare(atUs, other.atUs);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  /** Longer than any run, and short enough to count in microseconds. */
  private static final long MAX_DELAY_MS = Long.MAX_VALUE / 2_000;

  private final PriorityQueue<ScheduledTask> queue = new PriorityQueue<>();
  private long nowUs = 1_000_000;
  private long scheduled;
  private long steps;

  public long nowUs() {
    return nowUs;
  }

  public long nowMs() {
    return nowUs / 1000;
  }

  /** Returns the number of tasks that have run. */
  public long steps() {
    return steps;
  }

  public void afterUs(long delayUs, Runnable work) {
    queue.add(new ScheduledTask(nowUs + Math.max(0, delayUs), scheduled++, work));
  }

  public void afterMs(long delayMs, Runnable work) {
    afterUs(Math.min(delayMs, MAX_DELAY_MS) * 1000, work);
  }

  /** Runs the next task. Returns false if the queue is empty. */
  public boolean step() {
    if (Thread.currentThread().isInterrupted()) {
      throw new IllegalStateException("the simulation was interrupted");
    }
    ScheduledTask due = queue.poll();
    if (due == null) {
      return false;
    }
    nowUs = Math.max(nowUs, due.atUs);
    steps++;
    due.work.run();
    return true;
  }

  /** Runs all tasks that are due within the next {@code ms} of virtual time. */
  public void runForMs(long ms) {
    long untilUs = nowUs + ms * 1000;
    while (!queue.isEmpty() && queue.peek().atUs <= untilUs) {
      step();
    }
    nowUs = untilUs;
  }

  /**
   * Advances the time without running any task, as if all machines were suspended. The tasks that
   * have become due then run late, in their order.
   */
  public void skipMs(long ms) {
    nowUs += ms * 1000;
  }
}

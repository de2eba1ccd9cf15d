package io.dure.sim;

import java.util.PriorityQueue;

/**
 * Virtual time: runs scheduled tasks in order of their time, and of scheduling where times are
 * equal.
 */
public final class SimScheduler {
  private record Due(long atUs, long number, Runnable work) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int byTime = Long.compare(atUs, other.atUs);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Due> queue = new PriorityQueue<>();
  private long nowUs = 1_000_000;
  private long scheduled;
  private long steps;

  public long nowUs() {
    return nowUs;
  }

  public long nowMs() {
    return nowUs / 1000;
  }

  /** Number of tasks that have run. */
  public long steps() {
    return steps;
  }

  public void afterUs(long delayUs, Runnable work) {
    queue.add(new Due(nowUs + Math.max(0, delayUs), scheduled++, work));
  }

  public void afterMs(long delayMs, Runnable work) {
    afterUs(delayMs * 1000, work);
  }

  /** Runs the next task; false if there is none. */
  public boolean step() {
    Due due = queue.poll();
    if (due == null) {
      return false;
    }
    nowUs = due.atUs;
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
}

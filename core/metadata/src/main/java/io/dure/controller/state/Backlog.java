package io.dure.controller.state;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * The controller's unfinished jobs, and the budget that limits how much of them one step runs. All
 * work that grows with the number of partitions or with the size of a request is a {@link Job}, so
 * that the event loop remains free to send heartbeats.
 *
 * <p>The steps between two {@linkplain #refill refills} share one budget, because a turn of the
 * event loop may deliver many events. In a small cluster, every job completes in the step that
 * submits it.
 *
 * <p>A new topic is created in one batch, with the leaders of its first 1,000 partitions; a job
 * appoints the others. Requests for ACLs, users, quotas and mirrors are decided in one step.
 */
public final class Backlog {
  /**
   * The jobs of a lane run in order. Lanes take turns whenever the budget is exhausted, so none can
   * stop another.
   */
  public enum Lane {
    /** Fences are resent in this lane too, so that resending never outpaces the responses. */
    ELECTIONS,
    COMMANDS,
    MAINTENANCE
  }

  /** A recurring job. Requests that arrive before it starts share one run. */
  public final class Pass {
    private final Lane lane;
    private final Supplier<Job> start;
    private boolean waiting;

    private Pass(Lane lane, Supplier<Job> start) {
      this.lane = lane;
      this.start = start;
    }

    /** Ensures that a run starts after this call. */
    public void request() {
      if (!waiting) {
        waiting = true;
        submit(
            lane,
            Job.none()
                .then(() -> {
                  waiting = false;
                  return start.get();
                }));
      }
    }
  }

  private final List<ArrayDeque<Job>> lanes =
      Arrays.stream(Lane.values()).map(_ -> new ArrayDeque<Job>()).toList();
  private final int budget;
  private final Runnable flush;
  private long remaining;
  private int firstLane;

  /**
   * @param budget the units of {@link Work} between two refills
   * @param flush applies the records that a job has enqueued, before another job reads the image
   */
  Backlog(int budget, Runnable flush) {
    this.budget = budget;
    this.flush = flush;
    remaining = budget;
  }

  public void submit(Lane lane, Job job) {
    lanes.get(lane.ordinal()).add(job);
  }

  public Pass pass(Lane lane, Supplier<Job> start) {
    return new Pass(lane, start);
  }

  public void spend(Work work) {
    spend(work, 1);
  }

  public void spend(Work work, int count) {
    remaining -= (long) work.units * count;
  }

  public void refill() {
    remaining = budget;
  }

  public boolean isEmpty() {
    return lanes.stream().allMatch(ArrayDeque::isEmpty);
  }

  /** Runs jobs until none is left or the budget is exhausted. The last item may exceed it. */
  public void run() {
    flush.run();
    while (remaining > 0 && !isEmpty()) {
      ArrayDeque<Job> lane = lanes.get(firstLane);
      firstLane = (firstLane + 1) % lanes.size();
      while (remaining > 0 && !lane.isEmpty()) {
        if (runUntilExhausted(lane.element())) {
          lane.remove();
        }
        flush.run();
      }
    }
    if (isEmpty()) {
      firstLane = 0;
    }
  }

  /** Returns whether the job is complete. */
  private boolean runUntilExhausted(Job job) {
    while (remaining > 0) {
      spend(Work.ITEM);
      if (!job.advance()) {
        return true;
      }
    }
    return false;
  }
}

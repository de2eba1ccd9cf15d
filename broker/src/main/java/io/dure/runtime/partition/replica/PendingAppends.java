package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.base.Identity;
import io.dure.base.Latencies;
import io.dure.runtime.loop.ByteBudget;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Appends of one partition that are in the leader's log and not committed yet, in the order of
 * their ends. {@link ByteBudget} bounds their bytes. Accessed only from the partition's event loop.
 */
public final class PendingAppends {
  /**
   * An append that began at {@code sinceNs}, and the answer it gets when everything below {@code
   * end} (exclusive) is committed.
   */
  public record Waiting(
      long end,
      int sizeBytes,
      long sinceNs,
      long deadlineMs,
      AppendOutcome answer,
      Executor caller,
      Consumer<AppendOutcome> done) {
    void complete(AppendOutcome outcome) {
      Loop.reply(caller, done, outcome);
    }
  }

  private final ByteBudget budget;
  private final Latencies commits;
  private final Clock clock;
  // A repeated batch may wait for an end before that of newer appends, so it has a queue of its
  // own.
  private final ArrayDeque<Waiting> appended = new ArrayDeque<>(0);
  private final ArrayDeque<Waiting> repeated = new ArrayDeque<>(0);

  /**
   * @param commits records the time from {@code sinceNs} to the commit
   */
  public PendingAppends(ByteBudget budget, Latencies commits, Clock clock) {
    this.budget = budget;
    this.commits = commits;
    this.clock = clock;
  }

  public void add(Waiting waiting) {
    budget.take(waiting.sizeBytes());
    appended.add(waiting);
  }

  public void addRepeated(Waiting waiting) {
    repeated.add(waiting);
  }

  boolean isEmpty() {
    return appended.isEmpty() && repeated.isEmpty();
  }

  public void committed(long highWatermark) {
    if (appended.isEmpty() && repeated.isEmpty()) {
      return;
    }
    long nowNs = clock.nowNs();
    while (!appended.isEmpty() && appended.peek().end() <= highWatermark) {
      Waiting waiting = appended.remove();
      commits.record(nowNs - waiting.sinceNs());
      budget.giveBack(waiting.sizeBytes());
      waiting.complete(waiting.answer());
    }
    if (!repeated.isEmpty()) {
      for (int i = repeated.size(); i > 0; i--) {
        Waiting waiting = repeated.remove();
        if (waiting.end() <= highWatermark) {
          waiting.complete(waiting.answer());
        } else {
          repeated.add(waiting);
        }
      }
    }
  }

  /** Answers the appends that timed out with {@code outcome}. */
  public void expire(long nowMs, AppendOutcome outcome) {
    expire(appended, nowMs, outcome);
    expire(repeated, nowMs, outcome);
  }

  private void expire(ArrayDeque<Waiting> queue, long nowMs, AppendOutcome outcome) {
    var expired = new ArrayList<Waiting>(0);
    queue.removeIf(waiting -> waiting.deadlineMs() <= nowMs && expired.add(waiting));
    giveUp(expired, Identity.same(queue, appended), _ -> outcome);
  }

  /**
   * Answers appends that have left their queue. They have to leave it first, because a callback may
   * append at once.
   */
  private void giveUp(
      List<Waiting> all, boolean counted, Function<Waiting, AppendOutcome> outcome) {
    if (counted) {
      all.forEach(waiting -> budget.giveBack(waiting.sizeBytes()));
    }
    all.forEach(waiting -> waiting.complete(outcome.apply(waiting)));
  }

  /** Answers all appends, each with its {@code outcome}. */
  public void refuseAll(Function<Waiting, AppendOutcome> outcome) {
    List<Waiting> counted = List.copyOf(appended);
    List<Waiting> others = List.copyOf(repeated);
    appended.clear();
    repeated.clear();
    giveUp(counted, true, outcome);
    giveUp(others, false, outcome);
  }
}

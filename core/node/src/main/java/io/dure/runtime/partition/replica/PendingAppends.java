package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.base.Latencies;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The appends of one partition that are in the leader's log but not yet committed, ordered by end
 * offset. A {@link MemoryBudget} limits their size. Accessed only from the partition's event loop.
 */
public final class PendingAppends {
  /**
   * An append that started at {@code sinceNs}, and the response to send once everything below
   * {@code end} (exclusive) is committed.
   */
  public record PendingAppend(
      long end,
      int sizeBytes,
      long sinceNs,
      long deadlineMs,
      AppendOutcome response,
      Executor caller,
      Consumer<AppendOutcome> done) {
    void complete(AppendOutcome outcome) {
      Loop.reply(caller, done, outcome);
    }
  }

  private final MemoryBudget budget;
  private final Latencies commits;
  private final Clock clock;
  // A duplicate batch may wait for a lower end offset than newer appends, so duplicates have a
  // separate queue.
  private final ArrayDeque<PendingAppend> appended = new ArrayDeque<>(0);
  private final ArrayDeque<PendingAppend> duplicates = new ArrayDeque<>(0);

  /**
   * Creates an instance.
   *
   * @param commits records the latency from {@code sinceNs} to the commit
   */
  public PendingAppends(MemoryBudget budget, Latencies commits, Clock clock) {
    this.budget = budget;
    this.commits = commits;
    this.clock = clock;
  }

  public void add(PendingAppend waiting) {
    budget.add(waiting.sizeBytes());
    appended.add(waiting);
  }

  public void addDuplicate(PendingAppend waiting) {
    duplicates.add(waiting);
  }

  boolean isEmpty() {
    return appended.isEmpty() && duplicates.isEmpty();
  }

  public void committed(long highWatermark) {
    if (appended.isEmpty() && duplicates.isEmpty()) {
      return;
    }
    long nowNs = clock.nowNs();
    while (!appended.isEmpty() && appended.peek().end() <= highWatermark) {
      PendingAppend waiting = appended.remove();
      commits.record(nowNs - waiting.sinceNs());
      budget.release(waiting.sizeBytes());
      waiting.complete(waiting.response());
    }
    if (!duplicates.isEmpty()) {
      for (int i = duplicates.size(); i > 0; i--) {
        PendingAppend waiting = duplicates.remove();
        if (waiting.end() <= highWatermark) {
          waiting.complete(waiting.response());
        } else {
          duplicates.add(waiting);
        }
      }
    }
  }

  /**
   * Completes the matching appends with {@code outcome}. They are all removed first, because a
   * callback may immediately append again.
   */
  public void rejectIf(Predicate<PendingAppend> matches, AppendOutcome outcome) {
    var rejected = new ArrayList<PendingAppend>(0);
    appended.removeIf(it -> matches.test(it) && rejected.add(it));
    rejected.forEach(it -> budget.release(it.sizeBytes()));
    duplicates.removeIf(it -> matches.test(it) && rejected.add(it));
    rejected.forEach(it -> it.complete(outcome));
  }
}

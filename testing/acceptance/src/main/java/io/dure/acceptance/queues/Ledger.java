package io.dure.acceptance.queues;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * What the workers have reported about each job. The reports of different workers arrive in any
 * order, so only their times are compared. Thread-safe.
 */
final class Ledger {
  private final long[] lastPolledNs = new long[Jobs.COUNT];
  private final long[] firstConfirmedNs = new long[Jobs.COUNT];
  private final BitSet processed = new BitSet();
  private final BitSet confirmed = new BitSet();
  private final BitSet confirmedTwice = new BitSet();

  /** The time of the kill for each job that a dead worker held and no other has received yet. */
  private final Map<Integer, Long> orphanedNs = new HashMap<>();

  private long slowestRedeliveryNs;
  private int redelivered;

  Ledger() {
    Arrays.fill(lastPolledNs, Long.MIN_VALUE);
    Arrays.fill(firstConfirmedNs, Long.MAX_VALUE);
  }

  synchronized void add(Event event) {
    for (int job : event.jobs()) {
      switch (event.type()) {
        case POLLED -> lastPolledNs[job] = Math.max(lastPolledNs[job], event.timeNs());
        case RECEIVED -> received(job, event.timeNs());
        case HANGING -> {}
        case PROCESSED -> processed.set(job);
        case CONFIRMED -> {
          confirmedTwice.set(job, confirmed.get(job));
          confirmed.set(job);
          firstConfirmedNs[job] = Math.min(firstConfirmedNs[job], event.timeNs());
        }
      }
    }
  }

  private void received(int job, long timeNs) {
    Long killedNs = orphanedNs.remove(job);
    if (killedNs != null) {
      slowestRedeliveryNs = Math.max(slowestRedeliveryNs, timeNs - killedNs);
      redelivered++;
    }
  }

  /** Starts to time the redelivery of jobs whose worker is about to be killed. */
  synchronized void orphan(List<Integer> jobs) {
    long nowNs = System.nanoTime();
    // A poison job may have used up its deliveries.
    jobs.stream().filter(job -> !Jobs.isPoison(job)).forEach(job -> orphanedNs.put(job, nowNs));
  }

  synchronized int processedCount() {
    return processed.cardinality();
  }

  synchronized int orphanCount() {
    return orphanedNs.size();
  }

  synchronized int redeliveredCount() {
    return redelivered;
  }

  synchronized long slowestRedeliveryMs() {
    return slowestRedeliveryNs / 1_000_000;
  }

  synchronized List<Integer> unprocessed() {
    return jobs(job -> !processed.get(job));
  }

  /** Returns the processed jobs whose worker or broker died before the confirmation arrived. */
  synchronized List<Integer> unconfirmed() {
    return jobs(job -> processed.get(job) && !confirmed.get(job));
  }

  synchronized List<Integer> confirmedTwice() {
    return jobs(confirmedTwice::get);
  }

  /** Returns the jobs that a poll returned although it was called after their confirmation. */
  synchronized List<Integer> deliveredAfterConfirmation() {
    return jobs(job -> lastPolledNs[job] > firstConfirmedNs[job]);
  }

  private static List<Integer> jobs(IntPredicate filter) {
    return IntStream.range(0, Jobs.COUNT).filter(filter).boxed().toList();
  }
}

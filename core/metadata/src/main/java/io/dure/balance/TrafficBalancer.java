package io.dure.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Balances the bytes that the leaders of a group of brokers send. It only exchanges leaders, so
 * that no data is copied and no count becomes less even. Each exchange narrows the gap between two
 * brokers.
 *
 * <p>An exchange for traffic involves two leaders, or three if the two brokers share no suitable
 * partitions. A round changes at most four leaderships of a broker. Each topic keeps even leader
 * counts, because the count rule would otherwise undo the exchange. Replicas remember a new
 * preferred leader for an hour and report it, so a new controller does not exchange it again.
 */
final class TrafficBalancer {
  /** An exchange must gain at least the tolerance divided by this number. */
  private static final int MIN_GAIN_DIVISOR = 8;

  private static final int MAX_PAIRS = 200;
  private static final int MAX_CANDIDATES = 500;

  /**
   * The limits of one round. Clients notice each change, and all of an exchange must start
   * together.
   */
  private static final int ROUND_CHANGES_PER_BROKER = 4;

  private static final int ROUND_CHANGES = 40;

  private record Change(int partition, int from, int to) {}

  /**
   * The changes that give the busy broker a leadership in return, if its count requires one.
   *
   * @param bytesPerSecond the traffic that returns with them
   */
  private record Return(List<Change> changes, long bytesPerSecond) {}

  private final LayoutDraft draft;
  private final boolean isOneRound;
  private final int[] changesOf;
  private int changes;
  private boolean isRoundOver;

  /**
   * @param isOneRound whether to plan only the first exchanges, which may run at once
   */
  TrafficBalancer(LayoutDraft draft, boolean isOneRound) {
    this.draft = draft;
    this.isOneRound = isOneRound;
    this.changesOf = new int[draft.brokers()];
  }

  /** Returns whether anything was changed. */
  boolean run(BrokerGroup group) {
    double mean = group.mean(draft::traffic);
    long slack = draft.tolerance().traffic().aboveMean(mean);
    var brokerRanking =
        new BrokerRanking(
            group,
            draft::traffic,
            draft::leaderCount,
            (busy, idle) ->
                draft.traffic(busy) > mean + slack || draft.traffic(idle) < mean - slack);
    int before = changes;
    for (int i = 0; i < MAX_PAIRS && !draft.isFull() && !isRoundOver; i++) {
      var pair = brokerRanking.next(slack);
      if (pair == null) {
        break;
      }
      int busy = pair.most();
      int idle = pair.least();
      // With many partitions, none has much of its broker's traffic.
      long leastGain = slack / Math.max(MIN_GAIN_DIVISOR, draft.leaderCount(busy));
      best(busy, idle, directReturns(busy, idle), leastGain)
          .or(() -> best(busy, idle, indirectReturns(busy, idle, group), leastGain))
          .ifPresentOrElse(it -> apply(it, busy, idle), () -> brokerRanking.exclude(pair));
    }
    return changes > before;
  }

  private List<Return> directReturns(int busy, int idle) {
    List<Return> returns = new ArrayList<>();
    if (draft.leaderCount(busy) > draft.leaderCount(idle)) {
      returns.add(new Return(List.of(), 0));
    }
    lightestFirst(idle, b -> b == busy)
        .forEach(it -> returns.add(new Return(List.of(it), rate(it))));
    return returns;
  }

  /**
   * The idle broker may lead nothing that the busy one could. A third then passes a leadership on.
   */
  private List<Return> indirectReturns(int busy, int idle, BrokerGroup group) {
    Map<Integer, List<Change>> onward = new HashMap<>();
    List<Return> returns = new ArrayList<>();
    for (Change first : lightestFirst(idle, b -> b != busy && group.contains(b))) {
      onward.computeIfAbsent(first.to, third -> lightestFirst(third, b -> b == busy)).stream()
          .filter(second -> keepsTopicsEven(first, List.of(second)))
          .findFirst()
          .ifPresent(second -> returns.add(new Return(List.of(first, second), rate(second))));
    }
    return returns;
  }

  private Optional<List<Change>> best(int busy, int idle, List<Return> returns, long leastGain) {
    long gap = draft.traffic(busy) - draft.traffic(idle);
    long bestGain = leastGain;
    Optional<List<Change>> best = Optional.empty();
    for (Change there :
        possible(busy, b -> b == idle, Comparator.comparingLong(this::rate).reversed())) {
      for (Return back : returns) {
        long shifted = rate(there) - back.bytesPerSecond;
        long gain = Math.min(shifted, gap - shifted) - 2 * sideEffect(back);
        if (gain > bestGain && keepsTopicsEven(there, back.changes)) {
          bestGain = gain;
          best = Optional.of(Stream.concat(Stream.of(there), back.changes.stream()).toList());
        }
      }
    }
    return best;
  }

  /** Returns by how much the traffic of a third broker changes. */
  private long sideEffect(Return back) {
    return back.changes.isEmpty()
        ? 0
        : Math.abs(rate(back.changes.getFirst()) - back.bytesPerSecond);
  }

  private void apply(List<Change> exchange, int busy, int idle) {
    exchange.forEach(it -> {
      changesOf[it.from]++;
      changesOf[it.to]++;
    });
    isRoundOver =
        isOneRound
            && (changes + exchange.size() > ROUND_CHANGES
                || IntStream.of(changesOf).anyMatch(it -> it > ROUND_CHANGES_PER_BROKER));
    if (!isRoundOver) {
      Reason reason =
          Reason.of(
              Reason.Code.SENT_BYTES_UNEVEN,
              draft.brokerId(busy),
              draft.traffic(busy) >> 10,
              draft.brokerId(idle),
              draft.traffic(idle) >> 10);
      exchange.forEach(it -> draft.lead(it.partition, it.to, reason));
      changes += exchange.size();
    }
  }

  private long rate(Change change) {
    return draft.partition(change.partition).bytesPerSecond();
  }

  private List<Change> lightestFirst(int leader, IntPredicate isTarget) {
    return possible(leader, isTarget, Comparator.comparingLong(this::rate));
  }

  private List<Change> possible(int leader, IntPredicate isTarget, Comparator<Change> order) {
    List<Change> found = new ArrayList<>();
    for (int p : draft.hosted(leader)) {
      int[] replicas = draft.replicas(p);
      for (int i = 1; i < replicas.length && replicas[0] == leader; i++) {
        if (isTarget.test(replicas[i])
            && draft.isFree(p)
            && draft.partition(p).hold() != Layout.Hold.RECENT) {
          found.add(new Change(p, leader, replicas[i]));
        }
      }
    }
    found.sort(order);
    return found.subList(0, Math.min(found.size(), MAX_CANDIDATES));
  }

  private boolean keepsTopicsEven(Change first, List<Change> others) {
    boolean isOneTopic = !others.isEmpty();
    boolean areSurplus = isSurplus(first);
    for (Change other : others) {
      isOneTopic &= draft.topicOf(other.partition) == draft.topicOf(first.partition);
      areSurplus &= isSurplus(other);
    }
    return isOneTopic || areSurplus;
  }

  private boolean isSurplus(Change change) {
    return draft.topicGap(change.partition, change.from, change.to) >= 1;
  }
}

package io.dure.balance;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Plans the moves that balance a cluster while copying as few bytes as possible. The goals, in
 * order of priority, are: no move that fills a disk, no replicas on leaving brokers, the target
 * replication factor, no two replicas of a partition in one rack, a replica with the best leader
 * rank, no overfull disk, even replica counts, roughly even disk usage, leaders with the best rank,
 * and, among brokers of the same rank, even leader counts and roughly even traffic.
 *
 * <p>Planning is deterministic, and the layout that results from a plan yields an empty plan. The
 * most urgent moves come first. A plan may be truncated; the next plan contains the remaining
 * moves.
 */
public final class Planner {
  /**
   * The maximum number of rounds. A move for one goal may enable further moves for another, and
   * each round finds fewer.
   */
  private static final int MAX_ROUNDS = 8;

  private Planner() {}

  /**
   * Returns the moves, most urgent first.
   *
   * @param imbalanceTolerance the tolerated imbalance in disk usage and traffic
   * @param maxMoves the maximum number of moved partitions, which an exchange may exceed by one
   */
  public static List<Move> plan(
      Layout layout, ImbalanceTolerance imbalanceTolerance, int maxMoves) {
    return plan(new LayoutDraft(layout, imbalanceTolerance, maxMoves));
  }

  /**
   * Like {@link #plan(Layout, ImbalanceTolerance, int)}, with only as many exchanges for traffic as
   * may run at once.
   */
  public static List<Move> nextRound(
      Layout layout, ImbalanceTolerance imbalanceTolerance, int maxMoves) {
    return plan(new LayoutDraft(layout, imbalanceTolerance, maxMoves), true);
  }

  static List<Move> plan(LayoutDraft draft) {
    return plan(draft, false);
  }

  private static List<Move> plan(LayoutDraft draft, boolean isOneRound) {
    if (draft.openCount() == 0) {
      return List.of();
    }
    new ReplicaEvacuation(draft).run();
    new ReplicaShedding(draft).run();
    var traffic = new TrafficBalancer(draft, isOneRound);
    boolean balancesTraffic = draft.tolerance().traffic().moves() && !hasOfflineReplicas(draft);
    boolean changed = true;
    for (int turn = 0; turn < MAX_ROUNDS && changed && !draft.isFull(); turn++) {
      changed = new ReplicaCountBalancer(draft).run();
      changed |= draft.tolerance().disk().moves() && balanceDisks(draft);
      changed |= LeaderRackMoves.run(draft);
      for (BrokerGroup group : draft.leaderGroups()) {
        changed |= new LeaderBalancer(draft, group).run();
        changed |= balancesTraffic && traffic.run(group);
      }
    }
    return draft.moves();
  }

  /** Interim leaders then carry the traffic, whatever the preferred ones are. */
  static boolean hasOfflineReplicas(LayoutDraft draft) {
    return IntStream.range(0, draft.brokers())
        .anyMatch(b ->
            draft.replicaCount(b) > 0
                && (draft.duty(b) == BrokerDuty.ABSENT || draft.duty(b) == BrokerDuty.LOST));
  }

  /** Also balances each rack by itself, because a small rack is entirely above the overall mean. */
  private static boolean balanceDisks(LayoutDraft draft) {
    boolean changed = new DiskUsageBalancer(draft, draft.openBrokers()).run();
    for (BrokerGroup rack : draft.rackGroups()) {
      changed |= new DiskUsageBalancer(draft, rack).run();
    }
    return changed;
  }

  /**
   * Returns the leader changes after which the leader counts of brokers with the same leader rank
   * differ by at most one, regardless of traffic. No data is copied.
   *
   * @param eachTopic whether to also balance the leaders of each topic where possible
   */
  public static List<Move> leaders(Layout layout, boolean eachTopic) {
    LayoutDraft draft =
        new LayoutDraft(
            layout, ImbalanceTolerance.DEFAULT.withoutMoves(), layout.partitions().size());
    LeaderRackMoves.run(draft);
    for (BrokerGroup group : draft.leaderGroups()) {
      var spread = new LeaderBalancer(draft, group);
      if (eachTopic) {
        spread.run();
      } else {
        spread.overall();
      }
    }
    return draft.moves();
  }
}

package io.dure.balance;

import java.util.List;

/**
 * Plans the moves that balance a cluster. The goals, in this order, with as few bytes copied as
 * possible: no replicas on brokers that leave, as many replicas as wanted, no two of a partition in
 * one rack, even replica counts, roughly even disk usage, even leader counts, roughly even traffic.
 *
 * <p>The same layout gives the same plan, and a layout that a plan led to gives an empty one. The
 * most urgent moves come first. A plan may be cut short: the next one finds what is left.
 */
public final class Planner {
  /**
   * Limit of rounds. A move for one goal may allow further moves for another; each round finds
   * fewer.
   */
  private static final int MAX_TURNS = 8;

  private Planner() {}

  /**
   * The moves, most urgent first.
   *
   * @param imbalanceTolerance how uneven disk usage and traffic may be
   * @param maxMoves limit of moved partitions, which an exchange of two may exceed by one
   */
  public static List<Move> plan(
      Layout layout, ImbalanceTolerance imbalanceTolerance, int maxMoves) {
    LayoutDraft draft = new LayoutDraft(layout, imbalanceTolerance, maxMoves);
    if (draft.openCount() == 0) {
      return List.of();
    }
    new ReplicaEvacuation(draft).run();
    boolean changed = true;
    for (int turn = 0; turn < MAX_TURNS && changed && !draft.isFull(); turn++) {
      changed = new ReplicaCountBalancer(draft).run();
      changed |= imbalanceTolerance.moves() && new DiskUsageBalancer(draft).run();
      changed |= new LeaderBalancer(draft).run();
    }
    return draft.moves();
  }

  /**
   * The leader changes after which no broker leads more than one partition more than another,
   * whatever their traffic. Nothing is copied.
   *
   * @param eachTopic whether the leaders of each topic should be even, too, where possible
   */
  public static List<Move> leaders(Layout layout, boolean eachTopic) {
    LayoutDraft draft =
        new LayoutDraft(layout, ImbalanceTolerance.DEFAULT.still(), layout.partitions().size());
    var spread = new LeaderBalancer(draft);
    if (eachTopic) {
      spread.run();
    } else {
      spread.overall();
    }
    return draft.moves();
  }
}

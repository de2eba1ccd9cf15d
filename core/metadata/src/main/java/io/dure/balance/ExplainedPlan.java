package io.dure.balance;

import io.dure.model.BalanceOutlook.Problem;
import java.util.ArrayList;
import java.util.List;

/** A plan, and the problems that remain after it. */
public record ExplainedPlan(List<Move> moves, List<Problem> problems) {
  /**
   * See {@link Planner#plan(Layout, ImbalanceTolerance, int)}.
   *
   * @param reported the imbalance beyond which its cause is a problem
   */
  public static ExplainedPlan of(
      Layout layout, ImbalanceTolerance tolerance, ImbalanceTolerance reported, int maxMoves) {
    var draft = new LayoutDraft(layout, tolerance, maxMoves);
    var shortages = new SpaceShortages(draft);
    List<Problem> problems = new ArrayList<>();
    if (layout.space().limits().hasSeparateDisks()) {
      problems.addAll(shortages.afterLosses());
    }
    List<Move> moves = Planner.plan(draft);
    if (!draft.isFull()) {
      problems.addAll(0, shortages.remaining());
    }
    if (moves.isEmpty()
        && !Planner.hasOfflineReplicas(draft)
        && layout.partitions().stream().noneMatch(it -> it.hold() == Layout.Hold.HELD)) {
      problems.addAll(new ImbalanceCauses(draft, reported).all());
    }
    return new ExplainedPlan(moves, problems);
  }
}

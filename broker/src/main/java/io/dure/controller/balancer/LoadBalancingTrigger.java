package io.dure.controller.balancer;

import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Move;
import io.dure.balance.PartitionWeights;
import io.dure.balance.Reason;
import io.dure.base.NodeId;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Decides when disk usage and traffic are balanced. Sizes grow and traffic varies, so an imbalance
 * must last for a while. It is then removed in one go, further than the tolerance asks for, by the
 * loads known when that began. After that there is a long pause.
 *
 * <pre>
 *   Watching ── uneven, time and again ─▶ Rebalancing ── nothing left, or too long ─▶ Resting
 *       ◀──────────────────────────── a while later ────────────────────────────────┘
 * </pre>
 */
final class LoadBalancingTrigger {
  /** Number of consecutive checks that must find an imbalance. */
  private static final int CONFIRMING = 3;

  /**
   * Limit of one rebalancing, as a multiple of {@link BalanceSettings#weighEveryMs}. After it, the
   * loads are too old to go on.
   */
  private static final int MAX_EVENING = 60;

  private final ControllerContext context;
  private final ReportedLoads told = new ReportedLoads();
  private boolean known;
  private long lookMs;
  private State state = new State.Watching(0);

  private sealed interface State {
    /**
     * @param found number of consecutive checks that have found an imbalance
     */
    record Watching(int found) implements State {}

    record Rebalancing(ReportedLoads asOf, long endMs) implements State {}

    record Resting(long endMs) implements State {}
  }

  LoadBalancingTrigger(ControllerContext context) {
    this.context = context;
    lookMs = context.nowMs() + settings().weighEveryMs();
  }

  private BalanceSettings settings() {
    return context.settings().balance();
  }

  void onLoadsReported(ControllerEvent.LoadsReported report) {
    told.onLoadsReported(context, report);
  }

  /** The partition weights for the next plan. */
  PartitionWeights weights() {
    if (state instanceof State.Rebalancing rebalancing) {
      return rebalancing.asOf;
    }
    return known ? told : PartitionWeights.UNKNOWN;
  }

  /** Whether sizes and traffic of nearly all partitions are known. */
  boolean isKnown() {
    return known;
  }

  Map<NodeId, CommandResult.Carried> carried() {
    return told.carried(context.image());
  }

  /** The imbalance that the next plan tolerates. */
  ImbalanceTolerance slack() {
    return state instanceof State.Rebalancing
        ? settings().imbalanceTolerance().half()
        : settings().imbalanceTolerance().still();
  }

  /**
   * The imbalance that a dry run tolerates: it shows the moves that will be made if the imbalance
   * lasts.
   */
  ImbalanceTolerance slackOfDryRun() {
    return state instanceof State.Watching ? settings().imbalanceTolerance() : slack();
  }

  /**
   * Updates the state, and returns whether the next plan may differ from the last one.
   *
   * @param plan computes the moves that would be made if disk usage and traffic counted
   */
  boolean tick(Supplier<List<Move>> plan) {
    long nowMs = context.nowMs();
    if (nowMs < lookMs) {
      return false;
    }
    lookMs = nowMs + settings().weighEveryMs();
    known = told.areEnough(context);
    switch (state) {
      case State.Watching watching -> {
        int found = known && isByWeight(plan.get()) ? watching.found + 1 : 0;
        long endMs = nowMs + settings().weighEveryMs() * MAX_EVENING;
        state =
            found < CONFIRMING
                ? new State.Watching(found)
                : new State.Rebalancing(told.asOfNow(), endMs);
        return found >= CONFIRMING;
      }
      case State.Rebalancing rebalancing -> {
        if (nowMs >= rebalancing.endMs) {
          rest();
        }
      }
      case State.Resting resting -> {
        if (nowMs >= resting.endMs) {
          state = new State.Watching(0);
        }
      }
    }
    return false;
  }

  /**
   * Ends the rebalancing if the last plan contains no move for disk usage or traffic, as no further
   * improvement is possible.
   */
  void planned(List<Move> moves) {
    if (state instanceof State.Rebalancing && !isByWeight(moves)) {
      rest();
    }
  }

  private void rest() {
    state = new State.Resting(context.nowMs() + settings().restMs());
  }

  private static boolean isByWeight(List<Move> moves) {
    return moves.stream()
        .flatMap(move -> move.reasons().stream())
        .map(Reason::code)
        .anyMatch(code -> code == Reason.Code.DISK_UNEVEN || code == Reason.Code.TRAFFIC_UNEVEN);
  }
}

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
 * must persist for some time. It is then reduced to well below the tolerance in a single run, based
 * on the loads known at the start of the run. A long cooldown follows.
 *
 * <pre>
 *   Watching ── repeated imbalance ─▶ Rebalancing ── done or timed out ─▶ CoolingDown
 *       ◀─────────────────────────── cooldown expired ───────────────────────┘
 * </pre>
 */
final class LoadBalancingTrigger {
  /** Number of consecutive checks that must find an imbalance. */
  private static final int REQUIRED_CHECKS = 3;

  /**
   * The maximum duration of a rebalancing, as a multiple of {@link
   * BalanceSettings#loadCheckIntervalMs}. After that, the loads are too stale to continue.
   */
  private static final int MAX_REBALANCING_INTERVALS = 60;

  private final ControllerContext context;
  private final ReportedLoads reported = new ReportedLoads();
  private boolean known;
  private long nextCheckMs;
  private State state = new State.Watching(0);

  private sealed interface State {
    /**
     * @param found number of consecutive checks that have found an imbalance
     */
    record Watching(int found) implements State {}

    record Rebalancing(ReportedLoads asOf, long endMs) implements State {}

    record CoolingDown(long endMs) implements State {}
  }

  LoadBalancingTrigger(ControllerContext context) {
    this.context = context;
    nextCheckMs = context.nowMs() + settings().loadCheckIntervalMs();
  }

  private BalanceSettings settings() {
    return context.settings().balance();
  }

  void onLoadsReported(ControllerEvent.LoadsReported report) {
    reported.onLoadsReported(context, report);
  }

  /** Returns the partition weights for the next plan. */
  PartitionWeights weights() {
    if (state instanceof State.Rebalancing rebalancing) {
      return rebalancing.asOf;
    }
    return known ? reported : PartitionWeights.UNKNOWN;
  }

  /** Returns whether the sizes and traffic of nearly all partitions are known. */
  boolean isKnown() {
    return known;
  }

  Map<NodeId, CommandResult.BrokerLoad> brokerLoads() {
    return reported.brokerLoads(context.image());
  }

  /** Returns the imbalance that the next plan tolerates. */
  ImbalanceTolerance tolerance() {
    return state instanceof State.Rebalancing
        ? settings().imbalanceTolerance().half()
        : settings().imbalanceTolerance().withoutMoves();
  }

  /**
   * Returns the imbalance that a dry run tolerates. A dry run shows the moves that will be made if
   * the imbalance persists.
   */
  ImbalanceTolerance dryRunTolerance() {
    return state instanceof State.Watching ? settings().imbalanceTolerance() : tolerance();
  }

  /**
   * Updates the state, and returns whether the next plan may differ from the last one.
   *
   * @param plan computes the moves that would be made if disk usage and traffic were considered
   */
  boolean tick(Supplier<List<Move>> plan) {
    long nowMs = context.nowMs();
    if (nowMs < nextCheckMs) {
      return false;
    }
    nextCheckMs = nowMs + settings().loadCheckIntervalMs();
    known = reported.pruneAndCheckCoverage(context);
    switch (state) {
      case State.Watching watching -> {
        int found = known && hasLoadMoves(plan.get()) ? watching.found + 1 : 0;
        long endMs = nowMs + settings().loadCheckIntervalMs() * MAX_REBALANCING_INTERVALS;
        state =
            found < REQUIRED_CHECKS
                ? new State.Watching(found)
                : new State.Rebalancing(reported.snapshot(), endMs);
        return found >= REQUIRED_CHECKS;
      }
      case State.Rebalancing rebalancing -> {
        if (nowMs >= rebalancing.endMs) {
          startCooldown();
        }
      }
      case State.CoolingDown coolingDown -> {
        if (nowMs >= coolingDown.endMs) {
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
    if (state instanceof State.Rebalancing && !hasLoadMoves(moves)) {
      startCooldown();
    }
  }

  private void startCooldown() {
    state = new State.CoolingDown(context.nowMs() + settings().cooldownMs());
  }

  private static boolean hasLoadMoves(List<Move> moves) {
    return moves.stream()
        .flatMap(move -> move.reasons().stream())
        .map(Reason::code)
        .anyMatch(code -> code == Reason.Code.DISK_UNEVEN || code == Reason.Code.TRAFFIC_UNEVEN);
  }
}

package io.dure.controller.balancer;

import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Move;
import io.dure.balance.PartitionWeights;
import io.dure.balance.Reason;
import io.dure.base.PartitionId;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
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

  /** The maximum number of erased partitions whose loads one tick discards. */
  private static final int DISCARDS_PER_TICK = 1_000;

  private final ControllerContext context;
  private ReportedLoads reported = ReportedLoads.EMPTY;
  private Iterator<PartitionId> erased = Collections.emptyIterator();
  private boolean checking;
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

  /** The result of a check, which reads all partitions and therefore runs off the event loop. */
  private record Check(
      ReportedLoads loads, boolean known, boolean imbalanced, List<PartitionId> erased) {}

  LoadBalancingTrigger(ControllerContext context) {
    this.context = context;
    nextCheckMs = context.nowMs() + settings().loadCheckIntervalMs();
  }

  private BalanceSettings settings() {
    return context.settings().balance();
  }

  void onLoadsReported(ControllerEvent.LoadsReported report) {
    reported = reported.with(report, context.image());
  }

  /** Returns the partition weights for the next plan. */
  PartitionWeights weights() {
    if (state instanceof State.Rebalancing rebalancing) {
      return rebalancing.asOf;
    }
    return known ? reported : PartitionWeights.UNKNOWN;
  }

  /** Returns the sizes and traffic, if those of nearly all partitions are known. */
  Optional<ReportedLoads> knownLoads() {
    return known ? Optional.of(reported) : Optional.empty();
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

  void tick(Supplier<PlanInput> inputs) {
    for (int i = 0; i < DISCARDS_PER_TICK && erased.hasNext(); i++) {
      reported = reported.without(erased.next());
    }
    if (!checking && context.nowMs() >= nextCheckMs) {
      checking = true;
      PlanInput input = inputs.get();
      ReportedLoads loads = reported;
      boolean watching = state instanceof State.Watching;
      context.compute(() -> check(input, loads, watching), this::onChecked);
    }
  }

  private static Check check(PlanInput input, ReportedLoads loads, boolean watching) {
    boolean known = loads.covers(input.image());
    ImbalanceTolerance tolerance = input.settings().imbalanceTolerance();
    boolean imbalanced =
        known
            && watching
            && hasLoadMoves(input.plan(loads, tolerance, PlanInput.MAX_PLANNED_MOVES));
    return new Check(loads, known, imbalanced, loads.erased(input.image()));
  }

  private void onChecked(Check check) {
    long nowMs = context.nowMs();
    checking = false;
    nextCheckMs = nowMs + settings().loadCheckIntervalMs();
    known = check.known;
    erased = check.erased.iterator();
    switch (state) {
      case State.Watching watching -> {
        int found = check.imbalanced ? watching.found + 1 : 0;
        long endMs = nowMs + settings().loadCheckIntervalMs() * MAX_REBALANCING_INTERVALS;
        state =
            found < REQUIRED_CHECKS
                ? new State.Watching(found)
                : new State.Rebalancing(check.loads, endMs);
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
  }

  /**
   * Ends the rebalancing if the last plan contains no move for disk usage or traffic, as no further
   * improvement is possible. A plan that began before the rebalancing has ignored these loads.
   */
  void planned(ImbalanceTolerance tolerance, List<Move> moves) {
    if (state instanceof State.Rebalancing && tolerance.moves() && !hasLoadMoves(moves)) {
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

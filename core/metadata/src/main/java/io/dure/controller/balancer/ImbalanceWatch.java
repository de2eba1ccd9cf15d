package io.dure.controller.balancer;

import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.ImbalanceTolerance.Limit;
import io.dure.balance.Move;
import io.dure.balance.Reason;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.state.ControllerContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides when one kind of load is balanced. Loads vary, so the same broker must be above the
 * tolerance for some time. A single run then reduces the imbalance well below it, based on the
 * loads at its start. A long cooldown follows.
 *
 * <pre>
 * Watching ── repeated imbalance ─▶ Rebalancing ── done or timed out ─▶ CoolingDown
 *          ◀─────────────────────────── cooldown expired ───────────────────────┘
 * </pre>
 */
final class ImbalanceWatch {
  /** The maximum duration of a run, in checks. After that, its loads are too stale to continue. */
  private static final int MAX_REBALANCING_CHECKS = 60;

  private final ControllerContext context;
  private final Reason.Code code;
  private final int requiredChecks;
  private State state = new State.Watching(Map.of());

  private sealed interface State {
    /**
     * @param found the number of consecutive checks that would have relieved each broker
     */
    record Watching(Map<String, Integer> found) implements State {
      int longest() {
        return found.values().stream().reduce(0, Math::max);
      }
    }

    record Rebalancing(ReportedLoads asOf, long endMs) implements State {}

    record CoolingDown(long endMs) implements State {}
  }

  /**
   * @param code the reason of the moves for this load, whose first value is the relieved broker
   */
  ImbalanceWatch(ControllerContext context, Reason.Code code, int requiredChecks) {
    this.context = context;
    this.code = code;
    this.requiredChecks = requiredChecks;
  }

  private BalanceSettings settings() {
    return context.settings().balance();
  }

  /** Returns the loads of the run in progress. */
  Optional<ReportedLoads> asOf() {
    return state instanceof State.Rebalancing it ? Optional.of(it.asOf) : Optional.empty();
  }

  /** Returns the limit for the moves that start now. */
  Limit limit(Function<ImbalanceTolerance, Limit> part) {
    ImbalanceTolerance tolerance = settings().imbalanceTolerance();
    return part.apply(
        state instanceof State.Rebalancing ? tolerance.aim() : tolerance.withoutMoves());
  }

  /** Returns the limit for the moves that will be made if the imbalance persists. */
  Limit expectedLimit(Function<ImbalanceTolerance, Limit> part) {
    return state instanceof State.Watching
        ? part.apply(settings().imbalanceTolerance())
        : limit(part);
  }

  /** Returns how long an imbalance must still last before these moves start. */
  long delayMs(List<Move> moves) {
    return state instanceof State.Watching it && !relieved(moves).isEmpty()
        ? (requiredChecks - it.longest()) * settings().loadCheckIntervalMs()
        : 0;
  }

  /**
   * @param moves planned with the {@link #expectedLimit}
   */
  void onChecked(List<Move> moves, ReportedLoads loads) {
    long nowMs = context.nowMs();
    state =
        switch (state) {
          case State.Watching it -> {
            Map<String, Integer> found = new HashMap<>();
            relieved(moves)
                .forEach(broker -> found.put(broker, it.found.getOrDefault(broker, 0) + 1));
            var next = new State.Watching(found);
            yield next.longest() < requiredChecks
                ? next
                : new State.Rebalancing(
                    loads, nowMs + settings().loadCheckIntervalMs() * MAX_REBALANCING_CHECKS);
          }
          case State.Rebalancing it -> nowMs < it.endMs ? it : cooldown();
          case State.CoolingDown it -> nowMs < it.endMs ? it : new State.Watching(Map.of());
        };
  }

  /** Ends the run if a plan that has considered this load found no improvement. */
  void onPlanned(Limit limit, List<Move> moves) {
    if (state instanceof State.Rebalancing && limit.moves() && relieved(moves).isEmpty()) {
      state = cooldown();
    }
  }

  private State cooldown() {
    return new State.CoolingDown(context.nowMs() + settings().cooldownMs());
  }

  private List<String> relieved(List<Move> moves) {
    return moves.stream()
        .flatMap(move -> move.reasons().stream())
        .filter(it -> it.code() == code)
        .map(it -> it.values().getFirst())
        .toList();
  }
}

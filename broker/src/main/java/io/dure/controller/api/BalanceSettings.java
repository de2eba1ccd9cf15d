package io.dure.controller.api;

import io.dure.balance.ImbalanceTolerance;
import io.dure.base.Check;
import io.dure.config.BalanceKeys;
import java.util.Map;

/**
 * Settings of the balancer.
 *
 * @param enabled whether it moves anything
 * @param graceMs a broker that has been dead for this long is not expected to return
 * @param movesPerBroker most replicas that are copied to or from one broker at a time
 * @param movePlaced whether replicas that an operator placed are also moved to balance the cluster
 * @param lookEveryMs interval at which it checks for changes
 * @param imbalanceTolerance how uneven disk usage and traffic may be
 * @param weighEveryMs interval at which it checks disk usage and traffic
 * @param restMs how long disk usage and traffic are left alone after they were balanced
 */
public record BalanceSettings(
    boolean enabled,
    long graceMs,
    int movesPerBroker,
    boolean movePlaced,
    long lookEveryMs,
    ImbalanceTolerance imbalanceTolerance,
    long weighEveryMs,
    long restMs) {
  public static final BalanceSettings DEFAULTS =
      of(
          BalanceKeys.BALANCE_GRACE_MS.parsedDefault(),
          BalanceKeys.BALANCE_MOVES.parsedDefault(),
          500);

  public BalanceSettings {
    Check.that(movesPerBroker > 0, "%d moves at a time", movesPerBroker);
  }

  public static BalanceSettings of(long graceMs, int movesPerBroker, long lookEveryMs) {
    return new BalanceSettings(
        true,
        graceMs,
        movesPerBroker,
        false,
        lookEveryMs,
        ImbalanceTolerance.DEFAULT,
        30_000,
        600_000);
  }

  /** These settings with another balancing of disk usage and traffic. */
  public BalanceSettings withWeighing(
      ImbalanceTolerance otherSlack, long everyMs, long thenRestMs) {
    return new BalanceSettings(
        enabled, graceMs, movesPerBroker, movePlaced, lookEveryMs, otherSlack, everyMs, thenRestMs);
  }

  /** These settings with those that a node was started with. */
  public BalanceSettings startedWith(boolean isEnabled, long grace, int moves) {
    return new BalanceSettings(
        isEnabled, grace, moves, movePlaced, lookEveryMs, imbalanceTolerance, weighEveryMs, restMs);
  }

  /** These settings with those that were changed while the cluster ran. */
  public BalanceSettings with(Map<String, String> changed) {
    return new BalanceSettings(
        BalanceKeys.BALANCE.in(changed).orElse(enabled),
        BalanceKeys.BALANCE_GRACE_MS.in(changed).orElse(graceMs),
        BalanceKeys.BALANCE_MOVES.in(changed).orElse(movesPerBroker),
        BalanceKeys.BALANCE_PLACED.in(changed).orElse(movePlaced)
            || BalanceKeys.BALANCE_PLACED_BY_HAND.get(changed),
        lookEveryMs,
        imbalanceTolerance,
        weighEveryMs,
        restMs);
  }
}

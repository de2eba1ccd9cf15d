package io.dure.controller.api;

import io.dure.balance.ImbalanceTolerance;
import io.dure.base.Check;
import io.dure.config.BalanceKeys;
import java.util.Map;

/**
 * Settings of the balancer.
 *
 * @param enabled whether the balancer is enabled
 * @param graceMs a broker that has been offline for this long is not expected to return
 * @param movesPerBroker the number of replicas that are copied to or from one broker at a time, in
 *     addition to small ones
 * @param movePlaced whether manually assigned replicas are also moved to balance the cluster
 * @param checkIntervalMs the interval between checks for changes
 * @param imbalanceTolerance the tolerated imbalance of disk usage and traffic
 * @param loadCheckIntervalMs the interval between checks of disk usage and traffic
 * @param cooldownMs the cooldown period after disk usage and traffic were balanced
 */
public record BalanceSettings(
    boolean enabled,
    long graceMs,
    int movesPerBroker,
    boolean movePlaced,
    long checkIntervalMs,
    ImbalanceTolerance imbalanceTolerance,
    long loadCheckIntervalMs,
    long cooldownMs) {
  public static final BalanceSettings DEFAULTS =
      of(
          BalanceKeys.BALANCE_GRACE_MS.parsedDefault(),
          BalanceKeys.BALANCE_MOVES.parsedDefault(),
          500);

  public BalanceSettings {
    Check.that(movesPerBroker > 0, "movesPerBroker must be positive, but is %d", movesPerBroker);
  }

  public static BalanceSettings of(long graceMs, int movesPerBroker, long checkIntervalMs) {
    return new BalanceSettings(
        true,
        graceMs,
        movesPerBroker,
        false,
        checkIntervalMs,
        ImbalanceTolerance.DEFAULT,
        30_000,
        600_000);
  }

  /** Returns a copy with the node's static settings applied. */
  public BalanceSettings withStaticSettings(boolean isEnabled, long grace, int moves) {
    return new BalanceSettings(
        isEnabled,
        grace,
        moves,
        movePlaced,
        checkIntervalMs,
        imbalanceTolerance,
        loadCheckIntervalMs,
        cooldownMs);
  }

  /** Returns a copy with the dynamic overrides applied. */
  public BalanceSettings with(Map<String, String> changed) {
    return new BalanceSettings(
        BalanceKeys.BALANCE.in(changed).orElse(enabled),
        BalanceKeys.BALANCE_GRACE_MS.in(changed).orElse(graceMs),
        BalanceKeys.BALANCE_MOVES.in(changed).orElse(movesPerBroker),
        BalanceKeys.BALANCE_PLACED.in(changed).orElse(movePlaced),
        checkIntervalMs,
        imbalanceTolerance,
        loadCheckIntervalMs,
        cooldownMs);
  }
}

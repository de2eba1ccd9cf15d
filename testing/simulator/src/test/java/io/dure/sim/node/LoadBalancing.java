package io.dure.sim.node;

import io.dure.balance.ImbalanceTolerance;
import io.dure.base.Modified;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimNode;
import io.dure.sim.SimNode.Timeouts;
import io.dure.sim.SimRng;
import java.util.Optional;

/**
 * Enables aggressive load balancing in half of the runs: leaders report partition loads
 * continuously, and a difference of a few records makes the controller move replicas, repeatedly.
 */
final class LoadBalancing {
  private static final ImbalanceTolerance TINY =
      new ImbalanceTolerance(
          new ImbalanceTolerance.Limit(true, 1_000, 0.05),
          new ImbalanceTolerance.Limit(true, 50, 0.1));
  private static final long ROUND_MS = 100;
  private static final long LOAD_CHECK_INTERVAL_MS = 20;
  private static final long COOLDOWN_MS = 200;

  private final boolean enabled;
  private boolean settled;
  private String lastResponse = "no response";

  LoadBalancing(long seed) {
    enabled = new SimRng(seed ^ 0x3E1647L).below(2) == 0;
  }

  NodeSettings tuned(NodeSettings settings) {
    return enabled
        ? Modified.of(settings).with(NodeSettings::loadRoundMs, ROUND_MS).get()
        : settings;
  }

  Timeouts tuned(Timeouts timeouts) {
    BalanceSettings balance =
        Modified.of(timeouts.controller().balance())
            .with(BalanceSettings::imbalanceTolerance, TINY)
            .with(BalanceSettings::loadCheckIntervalMs, LOAD_CHECK_INTERVAL_MS)
            .with(BalanceSettings::cooldownMs, COOLDOWN_MS)
            .get();
    return enabled
        ? new Timeouts(
            timeouts.quorum(), timeouts.replica(), timeouts.controller().withBalance(balance))
        : timeouts;
  }

  /** Queries the controller. Returns true if it knows all loads and plans no further moves. */
  boolean isSettled(Optional<SimNode> controller) {
    controller.ifPresent(sim ->
        sim.node()
            .command(
                new Command.DescribeBalance(),
                Runnable::run,
                response -> {
                  lastResponse = String.valueOf(response);
                  settled =
                      response.isPresent()
                          && response.get() instanceof CommandResult.Balance balance
                          && !balance.loads().isEmpty()
                          && balance.moves().isEmpty()
                          && balance.ongoing().isEmpty();
                }));
    return settled || !enabled;
  }

  /** Returns the controller's last response. */
  String lastResponse() {
    return lastResponse;
  }
}

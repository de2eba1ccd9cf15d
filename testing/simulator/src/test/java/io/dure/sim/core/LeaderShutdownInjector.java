package io.dure.sim.core;

import io.dure.sim.SimRng;
import java.util.List;

/**
 * Shuts down leaders of the metadata quorum in half of the runs: they hand over to another voter,
 * at any moment and repeatedly. Clients continue to write to them, which a real host would not
 * allow, and some of them crash.
 */
final class LeaderShutdownInjector {
  private final CoreWorld world;
  private final FaultInjector faultInjector;
  private final List<SimNode> nodes;
  private final SimRng rng;
  private final int intervalMs;

  LeaderShutdownInjector(
      CoreWorld world, FaultInjector faultInjector, List<SimNode> nodes, SimRng rng) {
    this.world = world;
    this.faultInjector = faultInjector;
    this.nodes = nodes;
    this.rng = rng;
    this.intervalMs = 5 + rng.below(200);
  }

  void begin() {
    if (rng.chance(500)) {
      next();
    }
  }

  private void next() {
    world
        .scheduler()
        .afterUs(
            rng.between(1, 2_000L * intervalMs),
            () -> {
              if (world.faultsEnabled()) {
                nodes.stream()
                    .filter(node -> node.running() && !node.frozen())
                    .filter(node -> node.core().replica().leads())
                    .forEach(this::startShutdown);
                next();
              }
            });
  }

  private void startShutdown(SimNode leader) {
    if (leader.core() instanceof QuorumCore quorum) {
      quorum.stopping();
      if (rng.chance(300)) {
        int processNumber = leader.processNumber();
        world.scheduler().afterUs(rng.between(0, 20_000), () -> crash(leader, processNumber));
      }
    }
  }

  private void crash(SimNode leader, int processNumber) {
    if (world.faultsEnabled() && leader.running() && leader.processNumber() == processNumber) {
      leader.crash();
      faultInjector.notifyPeersOfExit(leader);
      world.scheduler().afterMs(rng.between(0, 200), () -> faultInjector.startNow(leader));
    }
  }
}

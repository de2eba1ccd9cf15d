package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;

/**
 * Starts controlled shutdowns in half of the runs, most often of the controller. The nodes hand
 * over their leaderships and exit; some never exit.
 */
final class ShutdownInjector {
  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final int intervalMs;
  private boolean stopped;

  ShutdownInjector(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.intervalMs = 150 + rng.below(1_000);
  }

  void begin() {
    stopped = false;
    if (rng.below(2) == 0) {
      next();
    }
  }

  private void next() {
    scheduler.afterMs(
        rng.between(1, 2L * intervalMs),
        () -> {
          if (!stopped) {
            NodeId any = rng.pick(world.nodes());
            NodeId node = rng.below(3) == 0 ? any : world.cluster().controllerNode().orElse(any);
            if (world.cluster().isUp(node)) {
              world.processes().stop(node, rng.between(100, 2_000), rng.below(5) > 0);
            }
            next();
          }
        });
  }

  void end() {
    stopped = true;
  }
}

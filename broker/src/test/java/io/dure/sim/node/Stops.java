package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;

/**
 * In half of the runs: nodes are told to stop, the controller's more often than others. They hand
 * over what they lead, and end; some never end.
 */
final class Stops {
  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final int everyMs;
  private boolean over;

  Stops(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.everyMs = 150 + rng.below(1_000);
  }

  void begin() {
    if (rng.below(2) == 0) {
      next();
    }
  }

  private void next() {
    scheduler.afterMs(
        rng.between(1, 2L * everyMs),
        () -> {
          if (!over) {
            NodeId any = rng.pick(world.nodes());
            NodeId node = rng.below(3) == 0 ? any : world.controllerNode().orElse(any);
            if (world.isUp(node)) {
              world.stop(node, rng.between(100, 2_000), rng.below(5) > 0);
            }
            next();
          }
        });
  }

  void end() {
    over = true;
  }
}

package io.dure.sim.core;

import io.dure.sim.SimRng;
import java.util.List;

/**
 * Stops leaders of the metadata quorum, in half of the runs: they ask another voter to take over,
 * at any moment and repeatedly. Clients continue to write to them, which a real host would not
 * allow, and some of them crash.
 */
final class WearyLeaders {
  private final CoreWorld world;
  private final Trouble trouble;
  private final List<SimNode> nodes;
  private final SimRng rng;
  private final int everyMs;

  WearyLeaders(CoreWorld world, Trouble trouble, List<SimNode> nodes, SimRng rng) {
    this.world = world;
    this.trouble = trouble;
    this.nodes = nodes;
    this.rng = rng;
    this.everyMs = 5 + rng.below(200);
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
            rng.between(1, 2_000L * everyMs),
            () -> {
              if (world.troubled()) {
                nodes.stream()
                    .filter(node -> node.running() && !node.frozen())
                    .filter(node -> node.brain().replica().leads())
                    .forEach(this::wantsToGo);
                next();
              }
            });
  }

  private void wantsToGo(SimNode leader) {
    if (leader.brain() instanceof QuorumBrain quorum) {
      quorum.stopping();
      if (rng.chance(300)) {
        int life = leader.life();
        world.scheduler().afterUs(rng.between(0, 20_000), () -> end(leader, life));
      }
    }
  }

  private void end(SimNode leader, int life) {
    if (world.troubled() && leader.running() && leader.life() == life) {
      leader.crash();
      trouble.goneSeen(leader);
      world.scheduler().afterMs(rng.between(0, 200), () -> trouble.startNow(leader));
    }
  }
}

package io.dure.sim.node;

import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;

/**
 * What people do to a cluster beside the trouble, in a third of the runs: topics get more
 * partitions, and nodes are started again with other settings.
 */
final class Operators {
  private static final int SEGMENT_BYTES = 4_000;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final boolean act;
  private boolean over;

  Operators(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.act = rng.below(3) == 0;
  }

  void begin() {
    if (act) {
      next();
    }
  }

  private void next() {
    scheduler.afterMs(
        rng.between(50, 1_500),
        () -> {
          if (!over) {
            world.topics().grow(rng);
            next();
          }
        });
  }

  /** What the next life of a node is started with. */
  String segmentBytes() {
    return Long.toString(act ? rng.between(2_000, 9_000) : SEGMENT_BYTES);
  }

  void end() {
    over = true;
  }
}

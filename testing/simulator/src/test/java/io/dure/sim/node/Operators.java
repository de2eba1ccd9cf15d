package io.dure.sim.node;

import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;

/**
 * Administrative operations alongside the faults, in a third of the runs: partitions are added to
 * topics, and nodes restart with different settings.
 */
final class Operators {
  private static final int SEGMENT_BYTES = 4_000;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final boolean enabled;
  private boolean stopped;

  Operators(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.enabled = rng.below(3) == 0;
  }

  void begin() {
    if (enabled) {
      next();
    }
  }

  private void next() {
    scheduler.afterMs(
        rng.between(50, 1_500),
        () -> {
          if (!stopped) {
            world.topics().grow(rng);
            next();
          }
        });
  }

  /** Returns the segment size for the next incarnation of a node. */
  String segmentBytes() {
    return Long.toString(enabled ? rng.between(2_000, 9_000) : SEGMENT_BYTES);
  }

  void end() {
    stopped = true;
  }
}

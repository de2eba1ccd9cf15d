package io.dure.sim.node;

import io.dure.sim.SimRng;

/** The number of event loops of the nodes in one run, and the duration of their turns. */
final class Processors {
  private static final int MAX_LOOPS = 8;

  /** Longer than the tick of the replicas, so that ticks share a turn with other tasks. */
  private static final long MAX_LONG_TURN_US = 70_000;

  private final SimRng rng;
  private final int loops;
  private final long maxTurnUs;

  /**
   * A quarter of the runs have more than the usual number of loops, which makes them slower to
   * simulate. In a third of the runs, turns take no time.
   */
  Processors(SimRng rng, int usualLoops) {
    this.rng = rng;
    this.loops = rng.below(4) == 0 ? 3 + rng.below(MAX_LOOPS - 2) : usualLoops;
    this.maxTurnUs = rng.below(3) == 0 ? 0 : rng.between(20, 2_000);
  }

  int loops() {
    return loops;
  }

  long turnUs() {
    if (maxTurnUs == 0) {
      return 0;
    }
    return rng.between(1, rng.chance(10) ? MAX_LONG_TURN_US : maxTurnUs);
  }

  @Override
  public String toString() {
    return "%d loops each, whose turns usually take up to %d µs".formatted(loops, maxTurnUs);
  }
}

package io.dure.sim.compaction;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;

/** Simulates the replicas of a compacted log. */
public final class CompactionSimulation implements Simulation {
  @Override
  public String name() {
    return "compaction";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new CompactionWorld(seed, sink).run();
  }

  /** Runs a seed and throws on a violation. Called by {@link io.dure.sim.SabotageMain}. */
  public static void check(long seed) {
    new CompactionSimulation().run(seed, Trace.DISCARD);
  }
}

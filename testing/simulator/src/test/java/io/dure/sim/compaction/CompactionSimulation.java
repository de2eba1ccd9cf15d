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
}

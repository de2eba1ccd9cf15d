package io.dure.sim.backup;

import io.dure.sim.Simulation;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;

/**
 * The simulation of tiered storage, used by the command line, the tests and the mutation runner.
 */
public final class TiersSimulation implements Simulation {
  @Override
  public String name() {
    return "tiers";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new TiersWorld(seed, sink).run();
  }
}

package io.dure.sim.node;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;

/** The simulation of {@link Liveness}, used by the command line, the tests and the mutations. */
public final class LivenessSimulation implements Simulation {
  @Override
  public String name() {
    return "liveness";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new LivenessWorld(seed, sink).run();
  }
}

package io.dure.sim.mirror;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;

/** The simulation of a mirror, used by the command line, the tests and the mutation runner. */
public final class MirrorSimulation implements Simulation {
  @Override
  public String name() {
    return "mirror";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new MirrorWorld(seed, sink).run().including(Coverage.allLabels());
  }
}

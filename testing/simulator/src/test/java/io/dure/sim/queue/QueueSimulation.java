package io.dure.sim.queue;

import io.dure.sim.Simulation;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;

/** The simulation of a share group, used by the command line, the tests and the mutation runner. */
public final class QueueSimulation implements Simulation {
  @Override
  public String name() {
    return "queues";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new QueueWorld(seed, sink).run();
  }
}

package io.dure.sim.backup;

import io.dure.sim.Simulation;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;

/** The simulation of backups, used by the command line, the tests and the mutation runner. */
public final class BackupSimulation implements Simulation {
  @Override
  public String name() {
    return "backup";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new BackupWorld(seed, sink).run();
  }
}

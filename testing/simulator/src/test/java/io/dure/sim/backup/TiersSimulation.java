package io.dure.sim.backup;

import io.dure.sim.Simulation;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;
import java.util.List;

/**
 * The simulation of tiered storage, used by the command line, the tests and the mutation runner.
 */
public final class TiersSimulation implements Simulation {
  private static final List<String> EVENTS =
      List.of(
          "merges",
          "objects flipped",
          "gaps accepted",
          "only disks lost",
          "histories borrowed",
          "restores of expired points canceled",
          "tiered topics restored",
          "uploads corrupted",
          "chunks missed by a copy");

  @Override
  public String name() {
    return "tiers";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new TiersWorld(seed, sink)
        .run()
        .including(BackupSimulation.STORE_EVENTS)
        .including(Relocation.counters())
        .including(EVENTS);
  }
}

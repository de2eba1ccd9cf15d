package io.dure.sim.backup;

import io.dure.sim.Simulation;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;
import java.util.List;

/** The simulation of backups, used by the command line, the tests and the mutation runner. */
public final class BackupSimulation implements Simulation {
  /** The events that also occur in {@link TiersSimulation}. */
  static final List<String> STORE_EVENTS =
      List.of(
          "runs that begin at an earlier dure.version",
          "objects missing",
          "objects truncated",
          "losses reported",
          "losses without effect",
          "chunks rewritten",
          "deletions rejected",
          "takeovers",
          "stores unmounted",
          "objects hidden");

  private static final List<String> EVENTS =
      List.of("topics omitted", "restores of an expired point");

  @Override
  public String name() {
    return "backup";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new BackupWorld(seed, sink).run().including(STORE_EVENTS).including(EVENTS);
  }
}

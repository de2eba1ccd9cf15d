package io.dure.sim.core;

import io.dure.sim.Simulation;
import java.util.List;

/** The simulations of the cores, for the command line and the tests. */
public final class CoreSimulation {
  private CoreSimulation() {}

  /**
   * Returns two simulations: the replicas of a partition with a controller, and the members of the
   * metadata quorum.
   */
  public static List<Simulation> all() {
    return List.of(
        of("replication", CoreWorld.Kind.PARTITION), of("quorum", CoreWorld.Kind.QUORUM));
  }

  private static Simulation of(String name, CoreWorld.Kind kind) {
    return Simulation.of(
        name,
        (seed, sink) -> {
          var world = new CoreWorld(kind, seed, sink);
          CoreWorld.Outcome outcome = world.run();
          var others = world.counts();
          if (kind == CoreWorld.Kind.PARTITION) {
            others.remove("disks restored"); // only the quorum detects an outdated disk
          }
          others.put("voter changes", outcome.setChanges());
          return new Simulation.Stats(
              outcome.steps(),
              outcome.committed(),
              outcome.epochs(),
              outcome.messages(),
              outcome.virtualMs(),
              others);
        });
  }
}

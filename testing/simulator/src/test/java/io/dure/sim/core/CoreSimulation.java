package io.dure.sim.core;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.List;
import java.util.TreeMap;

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
    return new Simulation() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public Stats run(long seed, Trace.Sink sink) {
        CoreWorld.Outcome outcome = new CoreWorld(kind, seed, sink).run();
        var others = new TreeMap<String, Long>();
        others.put("voter changes", outcome.setChanges());
        return new Stats(
            outcome.steps(),
            outcome.committed(),
            outcome.epochs(),
            outcome.messages(),
            outcome.virtualMs(),
            others);
      }
    };
  }
}

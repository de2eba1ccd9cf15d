package io.dure.sim.combined;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.List;

/** The simulation of all features together, for the command line, tests and mutation runner. */
public final class CombinedSimulation implements Simulation {
  @Override
  public String name() {
    return "combined";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new CombinedWorld(seed, sink).run();
  }

  @Override
  public String summary(Stats stats) {
    var text =
        new StringBuilder(
            "%,d steps, %,d records committed, %,d s of virtual time"
                .formatted(stats.steps(), stats.committed(), stats.virtualMs() / 1000));
    Coverage.withoutPairs(stats.others())
        .forEach((name, count) -> text.append(", %,d %s".formatted(count, name)));
    return text.toString();
  }

  @Override
  public List<String> details(Stats stats) {
    return Coverage.report(stats.others());
  }
}

package io.dure.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dure.sim.Seeds;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With any features, applications observe only what is promised, wherever they move. */
class CombinedSimulationTest {
  private static final int SOAK_SEEDS = 100;

  /** Further seeds run while a pair is missing. Any change can move a rare pair to other seeds. */
  private static final int MAX_SEEDS = 400;

  private final CombinedSimulation simulation = new CombinedSimulation();

  @Test
  @Tag("seeds")
  void featuresKeepTheirGuaranteesForEverySeed() {
    List<Long> seeds =
        Seeds.fromProperties(SOAK_SEEDS).limit(Seeds.scaled(SOAK_SEEDS)).boxed().toList();
    Simulation.Stats total =
        seeds.stream().map(this::run).reduce(Simulation.Stats.NONE, Simulation.Stats::plus);
    if (seeds.size() >= SOAK_SEEDS) {
      for (long seed = seeds.size(); seed < MAX_SEEDS && !total.neverOccurred().isEmpty(); seed++) {
        total = total.plus(run(seed));
      }
      assertThat(total.neverOccurred()).as("the missing pairs and cases").isEmpty();
    }
  }

  private Simulation.Stats run(long seed) {
    return assertDoesNotThrow(
        () -> simulation.run(seed, Trace.DISCARD), "./dev sim --level combined --seed " + seed);
  }

  @Test
  @Tag("soak")
  void sameSeedProducesSameTrace() {
    for (long seed = 0; seed < 3; seed++) {
      var first = new ArrayList<String>();
      var second = new ArrayList<String>();
      simulation.run(seed, first::add);
      simulation.run(seed, second::add);
      assertThat(second).hasSizeGreaterThan(10).isEqualTo(first);
    }
  }
}

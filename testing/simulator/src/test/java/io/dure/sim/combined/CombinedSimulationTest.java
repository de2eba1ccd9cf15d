package io.dure.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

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

  private final CombinedSimulation simulation = new CombinedSimulation();

  @Test
  @Tag("seeds")
  void featuresKeepTheirGuaranteesForEverySeed() {
    List<Long> seeds =
        Seeds.fromProperties(SOAK_SEEDS).limit(Seeds.scaled(SOAK_SEEDS)).boxed().toList();
    List<Simulation.Stats> runs = new ArrayList<>();
    for (long seed : seeds) {
      assertThatCode(() -> runs.add(simulation.run(seed, Trace.DISCARD)))
          .as("./dev sim --level combined --seed %d", seed)
          .doesNotThrowAnyException();
    }
    if (seeds.size() >= SOAK_SEEDS) {
      assertThat(
              runs.stream().reduce(Simulation.Stats.NONE, Simulation.Stats::plus).neverOccurred())
          .as("the missing pairs and cases")
          .isEmpty();
    }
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

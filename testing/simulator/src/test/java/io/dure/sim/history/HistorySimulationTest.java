package io.dure.sim.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any valid settings have their documented effects on any data. */
class HistorySimulationTest {
  private static final int SOAK_SEEDS = 250;

  private final HistorySimulation simulation = new HistorySimulation();

  @Test
  @Tag("seeds")
  void settingsHaveTheirPredictedEffectsForEverySeed() {
    Seeds.fromProperties(SOAK_SEEDS)
        .forEach(seed ->
            assertThatCode(() -> simulation.run(seed, Trace.DISCARD))
                .as("./dev sim --level history --seed %d", seed)
                .doesNotThrowAnyException());
  }

  @Test
  @Tag("slow")
  void sameSeedProducesSameTrace() {
    for (long seed = 0; seed < 4; seed++) {
      var first = new ArrayList<String>();
      var second = new ArrayList<String>();

      simulation.run(seed, first::add);
      simulation.run(seed, second::add);

      assertThat(second).hasSizeGreaterThan(20).isEqualTo(first);
    }
  }
}

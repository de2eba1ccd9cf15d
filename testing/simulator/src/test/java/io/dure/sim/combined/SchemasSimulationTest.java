package io.dure.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dure.sim.Seeds;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An ID never means two schemas, and records keep their schemas, wherever applications move. */
class SchemasSimulationTest {
  private static final int SOAK_SEEDS = 60;

  @Test
  @Tag("seeds")
  void schemasSurviveRestoresAndMirrorsForEverySeed() {
    List<Long> seeds =
        Seeds.fromProperties(SOAK_SEEDS).limit(Seeds.scaled(SOAK_SEEDS)).boxed().toList();
    Simulation.Stats total =
        seeds.stream().map(this::run).reduce(Simulation.Stats.NONE, Simulation.Stats::plus);
    if (seeds.size() >= SOAK_SEEDS) {
      assertThat(total.neverOccurred()).isEmpty();
    }
  }

  private Simulation.Stats run(long seed) {
    return assertDoesNotThrow(
        () -> SchemasWorld.run(seed, Trace.DISCARD), "./dev sim --level schemas --seed " + seed);
  }
}

package io.dure.sim.node;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LivenessSimulationTest {
  private static final int SOAK_SEEDS = 100;

  @Test
  @Tag("seeds")
  void writesSucceedDuringEachFaultForEverySeed() {
    Seeds.fromProperties(SOAK_SEEDS)
        .limit(Seeds.scaled(SOAK_SEEDS))
        .forEach(seed ->
            assertThatCode(() -> new LivenessSimulation().run(seed, Trace.DISCARD))
                .as("./dev sim --level liveness --seed %d", seed)
                .doesNotThrowAnyException());
  }
}

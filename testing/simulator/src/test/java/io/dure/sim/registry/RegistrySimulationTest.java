package io.dure.sim.registry;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RegistrySimulationTest {
  private static final int SOAK_SEEDS = 100;
  private static final int VALIDATION_SEEDS = 30;

  @Test
  @Tag("seeds")
  void idsKeepTheirSchemasForEverySeed() {
    Seeds.fromProperties(SOAK_SEEDS)
        .limit(Seeds.scaled(SOAK_SEEDS))
        .forEach(seed ->
            assertDoesNotThrow(
                () -> RegistrySimulation.run(seed, Trace.DISCARD),
                "./dev sim --level registry --seed " + seed));
  }

  @Test
  @Tag("seeds")
  void topicsStoreOnlyValidRecordsForEverySeed() {
    Seeds.fromProperties(VALIDATION_SEEDS)
        .limit(Seeds.scaled(VALIDATION_SEEDS))
        .forEach(seed ->
            assertDoesNotThrow(
                () -> ValidationSimulation.run(seed, Trace.DISCARD),
                "./dev sim --level validation --seed " + seed));
  }
}

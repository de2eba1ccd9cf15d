package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Under any faults, applications continue from every restore point without loss or repetition. */
class BackupSimulationTest {
  private static final int SOAK_SEEDS = 30;

  private final BackupSimulation simulation = new BackupSimulation();

  @Test
  @Tag("seeds")
  @Tag("slow")
  void backupKeepsItsGuaranteesForEverySeed() {
    Seeds.fromProperties(SOAK_SEEDS)
        .limit(Seeds.scaled(SOAK_SEEDS))
        .forEach(seed ->
            assertThatCode(() -> simulation.run(seed, Trace.DISCARD))
                .as("./dev sim --level backup --seed %d", seed)
                .doesNotThrowAnyException());
  }

  @Test
  @Tag("soak")
  void sameSeedProducesSameTrace() {
    var first = new ArrayList<String>();
    var second = new ArrayList<String>();
    simulation.run(0, first::add);
    simulation.run(0, second::add);
    assertThat(second).hasSizeGreaterThan(100).isEqualTo(first);
  }
}

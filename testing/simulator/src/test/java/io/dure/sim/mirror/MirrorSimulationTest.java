package io.dure.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Under any faults of both clusters, a mirror copies exactly or stops with the real cause. */
class MirrorSimulationTest {
  private static final int SOAK_SEEDS = 50;

  private final MirrorSimulation simulation = new MirrorSimulation();

  @Test
  @Tag("seeds")
  @Tag("slow")
  void mirrorKeepsItsGuaranteesForEverySeed() {
    List<Long> seeds =
        Seeds.fromProperties(SOAK_SEEDS).limit(Seeds.scaled(SOAK_SEEDS)).boxed().toList();
    Set<String> missing = new TreeSet<>(Coverage.allLabels());
    for (long seed : seeds) {
      assertThatCode(() -> missing.retainAll(simulation.run(seed, Trace.DISCARD).neverOccurred()))
          .as("./dev sim --level mirror --seed %d", seed)
          .doesNotThrowAnyException();
    }
    List<String> required =
        seeds.size() >= SOAK_SEEDS
            ? Coverage.allLabels()
            : List.of(Coverage.Case.COPIED_MARKERS.label(), Coverage.Case.STORED_WRITES.label());
    assertThat(missing).doesNotContainAnyElementsOf(required);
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

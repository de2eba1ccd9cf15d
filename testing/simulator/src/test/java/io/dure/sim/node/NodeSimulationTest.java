package io.dure.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Under any faults of complete nodes, acknowledged records remain on all replicas, exactly once and
 * in order.
 */
class NodeSimulationTest {
  private static final int SEEDS = 200;

  private final NodeSimulation simulation = new NodeSimulation();

  @Test
  @Tag("seeds")
  void nodesKeepAcknowledgedRecordsForEverySeed() {
    Seeds.fromProperties(SEEDS)
        .forEach(seed ->
            assertThatCode(() -> simulation.run(seed, Trace.DISCARD))
                .as("./dev sim --level nodes --seed %d", seed)
                .doesNotThrowAnyException());
  }

  @Test
  @Tag("slow")
  @Tag("seeds")
  void sameSeedProducesSameTrace() {
    for (long seed = 0; seed < Seeds.scaled(4); seed++) {
      var first = new ArrayList<String>();
      var second = new ArrayList<String>();
      simulation.run(seed, first::add);
      simulation.run(seed, second::add);
      assertThat(second).hasSizeGreaterThan(100).isEqualTo(first);
    }
  }
}

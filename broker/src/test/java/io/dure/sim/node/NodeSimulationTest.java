package io.dure.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever happens to whole nodes: what was acknowledged stays, once, in order, on all of them. */
class NodeSimulationTest {
  private static final int SEEDS = 200;

  /**
   * Seeds that found defects for which there is no scripted test. Do not add to them: a seed takes
   * another course whenever the schedule changes.
   */
  private static final long[] ONCE_FAILED = {
    1062, 2741, 910430, 910588, 9100003, 9100031, 9200163, 9600007, 18000028
  };

  private final NodeSimulation simulation = new NodeSimulation();

  @Test
  void nodesKeepWhatTheyAcknowledgedThroughEverySeed() {
    runAll(Seeds.fromProperties(SEEDS));
  }

  @Test
  @Tag("soak")
  void seedsThatOnceFailedPass() {
    runAll(LongStream.of(ONCE_FAILED));
  }

  private void runAll(LongStream seeds) {
    seeds.forEach(seed ->
        assertThatCode(() -> simulation.run(seed, Trace.NOBODY))
            .as("./dev sim --level nodes --seed %d", seed)
            .doesNotThrowAnyException());
  }

  @Test
  void aSeedAlwaysGivesTheSameRun() {
    for (long seed = 0; seed < Seeds.scaled(4); seed++) {
      var first = new ArrayList<String>();
      var second = new ArrayList<String>();
      simulation.run(seed, first::add);
      simulation.run(seed, second::add);
      assertThat(second).hasSizeGreaterThan(100).isEqualTo(first);
    }
  }
}

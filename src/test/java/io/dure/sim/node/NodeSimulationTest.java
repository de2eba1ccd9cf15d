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

  /** They found something once, and are run always. */
  private static final long[] ONCE_FAILED = {
    188, 1062, 2741, 20168, 831113, 841327, 900049, 900868, 910430, 910588, 910613, 952037, 983526,
    1301080, 9100003, 9100031, 9200163, 9600007, 17000038, 17000327, 17000346, 17000587, 17001489,
    18000028, 18000194, 19000171, 70080016, 80001147, 81000185, 82002911, 82004313, 84003958,
    85000323, 85000367, 85000910, 85001019, 85003510, 85004247, 86000276, 87000003, 88000663,
    89003147, 90000584, 90004906, 91000696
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

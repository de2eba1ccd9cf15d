package io.dure.sim.group;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the group simulation with many seeds. */
class GroupSimulationTest {
  static LongStream seeds() {
    if (Long.getLong("sim.seed") != null) {
      return Seeds.fromProperties(1);
    }
    // A run takes as long as ten runs of the cores.
    return Seeds.fromProperties(200).filter(seed -> seed % 10 == 0);
  }

  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void partitionsHaveOneOwnerAndAreEventuallyAssigned(long seed) {
    GroupSimulation.run(seed, Trace.DISCARD);
  }
}

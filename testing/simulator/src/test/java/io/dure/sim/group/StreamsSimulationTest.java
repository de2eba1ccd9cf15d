package io.dure.sim.group;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the simulation of streams groups with many seeds. */
class StreamsSimulationTest {
  static LongStream seeds() {
    return Seeds.fromProperties(200).limit(Seeds.scaled(80));
  }

  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void tasksHaveOneActiveOwnerAndAreEventuallyAssigned(long seed) {
    StreamsSimulation.run(seed, Trace.DISCARD);
  }
}

package io.dure.sim.compaction;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Consumers read the last value of every key, regardless of when the replicas compact their logs.
 */
class CompactionSimulationTest {
  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void consumersReadLastValueOfEveryKey(long seed) {
    new CompactionSimulation().run(seed, Trace.DISCARD);
  }

  static LongStream seeds() {
    return Seeds.fromProperties(40).limit(Seeds.scaled(40)); // the runs are long
  }
}

package io.dure.sim.compaction;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whenever the replicas compact their logs, readers get the last value of every key. */
class CompactionSimulationTest {
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void readersHaveTheLastValueOfEveryKey(long seed) {
    new CompactionSimulation().run(seed, Trace.NOBODY);
  }

  static LongStream seeds() {
    return Seeds.fromProperties(40).limit(Seeds.scaled(40)); // the runs are long
  }
}

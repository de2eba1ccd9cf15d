package io.dure.sim.txn;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Under any schedule and faults, consumers read either all records of a transaction or none. */
class TxnSimulationTest {
  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void transactionsAreAtomicAndNoneHangs(long seed) {
    new TxnSimulation().run(seed, Trace.DISCARD);
  }

  static LongStream seeds() {
    return Seeds.fromProperties(200);
  }
}

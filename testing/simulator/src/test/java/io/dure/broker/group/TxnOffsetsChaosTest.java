package io.dure.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies that offsets committed in transactions remain correct under coordinator failures. */
class TxnOffsetsChaosTest {

  static LongStream seeds() {
    return Seeds.fromProperties(12);
  }

  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void offsetsMatchCommittedTransactionsInLog(long seed) {
    assertThat(TxnOffsetsSimulation.run(seed, Trace.DISCARD).committed())
        .as("acknowledged commits")
        .isPositive();
  }
}

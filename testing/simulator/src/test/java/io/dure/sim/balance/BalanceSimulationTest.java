package io.dure.sim.balance;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Level;
import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BalanceSimulationTest {
  private static final int SOAK_SEEDS = 30;

  @Test
  @Tag("slow")
  @Tag("seeds")
  void invariantsHoldForEverySeed() {
    Seeds.fromProperties(SOAK_SEEDS)
        .limit(Seeds.scaled(SOAK_SEEDS))
        .forEach(seed ->
            assertThatCode(() -> Level.check("balance", seed))
                .as("./dev sim --level balance --seed %d", seed)
                .doesNotThrowAnyException());
  }

  @Test
  void plannedMovesAreInvisibleInTheRecords() {
    assertThatCode(() -> MoveSimulation.run(0, Trace.DISCARD)).doesNotThrowAnyException();
  }

  @Test
  @Tag("soak")
  void dayOfEvenLoadWithBurstsCopiesNothingAndReversesNoExchange() {
    assertThatCode(() -> new TrafficSimulation(1, Trace.DISCARD).runWithBursts(96, false))
        .doesNotThrowAnyException();
  }
}

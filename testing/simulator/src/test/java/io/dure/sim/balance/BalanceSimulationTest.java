package io.dure.sim.balance;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Level;
import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(longs = {0, 168})
  void plannedMovesAreInvisibleInTheRecords(long seed) {
    assertThatCode(() -> MoveSimulation.run(seed, Trace.DISCARD)).doesNotThrowAnyException();
  }

  @Test
  @Tag("seeds")
  void batchesKeepTheirOrderWhileTheLeaderMovesRepeatedly() {
    Seeds.fromProperties(SOAK_SEEDS)
        .forEach(seed ->
            assertThatCode(() -> Level.check("writes", seed))
                .as("./dev sim --level writes --seed %d", seed)
                .doesNotThrowAnyException());
  }

  @ParameterizedTest
  @Tag("soak")
  @ValueSource(longs = {0, 1, 2})
  void hundredsOfMovesSurviveFailuresOfTheirBrokers(long seed) {
    assertThatCode(() -> ManyMovesSimulation.run(seed, Trace.DISCARD)).doesNotThrowAnyException();
  }

  @Test
  @Tag("soak")
  void dayOfEvenLoadWithBurstsCopiesNothingAndReversesNoExchange() {
    assertThatCode(() -> new TrafficSimulation(1, Trace.DISCARD).runWithBursts(96, false))
        .doesNotThrowAnyException();
  }
}

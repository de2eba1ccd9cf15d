package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class SkipBudgetTest {
  private final SkipBudget budget = new SkipBudget();
  private long nowMs;

  /** Returns the flushes per second of logs that take every chance to skip the journal. */
  private int skipsPerSecond(IntUnaryOperator flushMs) {
    int flushes = 0;
    for (int ms = 0; ms < 10_000; ms++, nowMs++) {
      while (budget.skipBytes(nowMs) == SkipBudget.SMALL_BYTES) {
        budget.onFlushStarted(nowMs);
        budget.onFlushed(flushMs.applyAsInt(flushes++));
      }
    }
    return flushes / 10;
  }

  @Test
  void quickFlushesStayWithinTheOperationsOfASmallVolume() {
    assertThat(skipsPerSecond(_ -> 0)).isCloseTo(500, withinPercentage(2));
  }

  @Test
  void slowDeviceGetsFewerFlushesUntilItRecovers() {
    skipsPerSecond(_ -> 20);
    assertThat(skipsPerSecond(_ -> 20)).isCloseTo(50, withinPercentage(5));
    skipsPerSecond(_ -> 1);
    assertThat(skipsPerSecond(_ -> 1)).isCloseTo(500, withinPercentage(2));
  }

  @Test
  void occasionalPausesDoNotCount() {
    assertThat(skipsPerSecond(flush -> flush % 8 == 0 ? 70 : 1))
        .isCloseTo(500, withinPercentage(2));
  }
}

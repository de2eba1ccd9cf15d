package io.dure.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  private static final long USUAL_MS = 600;

  private final AdaptiveTimeout adaptiveTimeout = new AdaptiveTimeout(USUAL_MS, 3);

  @Test
  void firstTimeoutDoesNotIncreaseFactor() {
    assertThat(adaptiveTimeout.factor(0)).isEqualTo(1);
    adaptiveTimeout.recordTimeout(10);
    assertThat(adaptiveTimeout.factor(10)).isEqualTo(1);
  }

  @Test
  void repeatedTimeoutsDoubleWaitUpToLimit() {
    for (int i = 0; i < 10; i++) {
      adaptiveTimeout.recordTimeout(i);
    }
    assertThat(adaptiveTimeout.factor(10)).isEqualTo(8);
  }

  @Test
  void oldTimeoutsExpire() {
    adaptiveTimeout.recordTimeout(0);
    adaptiveTimeout.recordTimeout(60_000);
    assertThat(adaptiveTimeout.factor(60_000)).isEqualTo(2);
    assertThat(adaptiveTimeout.factor(120_001)).isEqualTo(1);
  }

  @Test
  void timeoutIsConstantWithZeroDoublings() {
    AdaptiveTimeout none = new AdaptiveTimeout(USUAL_MS, 0);
    none.recordTimeout(0);
    none.recordTimeout(1);
    assertThat(none.factor(1)).isEqualTo(1);
  }

  @Test
  void nearMissRaisesTimeoutToTwiceObservedDelay() {
    adaptiveTimeout.recordNearMiss(300, 1_000);
    assertThat(adaptiveTimeout.timeoutMs(1_000)).isEqualTo(600);
    adaptiveTimeout.recordNearMiss(301, 2_000);
    assertThat(adaptiveTimeout.timeoutMs(2_000)).isEqualTo(1_200);
    adaptiveTimeout.recordNearMiss(1_100, 3_000);
    adaptiveTimeout.recordNearMiss(100, 4_000);
    assertThat(adaptiveTimeout.timeoutMs(4_000)).isEqualTo(2_400);
    adaptiveTimeout.recordNearMiss(60_000, 5_000);
    assertThat(adaptiveTimeout.timeoutMs(5_000)).as("bounded").isEqualTo(4_800);
  }

  @Test
  void nearMissExpiresAfterThirtySeconds() {
    adaptiveTimeout.recordNearMiss(500, 0);
    assertThat(adaptiveTimeout.timeoutMs(30_000)).isEqualTo(1_200);
    assertThat(adaptiveTimeout.timeoutMs(30_001)).isEqualTo(600);
    adaptiveTimeout.recordNearMiss(100, 31_000);
    assertThat(adaptiveTimeout.timeoutMs(31_000)).isEqualTo(600);
  }
}

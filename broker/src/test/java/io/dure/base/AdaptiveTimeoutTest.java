package io.dure.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  private static final long USUAL_MS = 600;

  private final AdaptiveTimeout adaptiveTimeout = new AdaptiveTimeout(USUAL_MS, 3);

  @Test
  void aSingleTimeCountsForNothing() {
    assertThat(adaptiveTimeout.factor(0)).isEqualTo(1);
    adaptiveTimeout.tried(10);
    assertThat(adaptiveTimeout.factor(10)).isEqualTo(1);
  }

  @Test
  void eachFurtherTimeDoublesTheWaitUpToTheBound() {
    for (int i = 0; i < 10; i++) {
      adaptiveTimeout.tried(i);
    }
    assertThat(adaptiveTimeout.factor(10)).isEqualTo(8);
  }

  @Test
  void whatIsLongAgoIsForgotten() {
    adaptiveTimeout.tried(0);
    adaptiveTimeout.tried(60_000);
    assertThat(adaptiveTimeout.factor(60_000)).isEqualTo(2);
    assertThat(adaptiveTimeout.factor(120_001)).isEqualTo(1);
  }

  @Test
  void withoutDoublingsItIsAlwaysTheSame() {
    AdaptiveTimeout none = new AdaptiveTimeout(USUAL_MS, 0);
    none.tried(0);
    none.tried(1);
    assertThat(none.factor(1)).isEqualTo(1);
  }

  @Test
  void whoWasNearlyGivenUpIsWaitedForTwiceAsLongAsItTook() {
    adaptiveTimeout.outlasted(300, 1_000);
    assertThat(adaptiveTimeout.waitMs(1_000)).isEqualTo(600);
    adaptiveTimeout.outlasted(301, 2_000);
    assertThat(adaptiveTimeout.waitMs(2_000)).isEqualTo(1_200);
    adaptiveTimeout.outlasted(1_100, 3_000);
    adaptiveTimeout.outlasted(100, 4_000);
    assertThat(adaptiveTimeout.waitMs(4_000)).isEqualTo(2_400);
    adaptiveTimeout.outlasted(60_000, 5_000);
    assertThat(adaptiveTimeout.waitMs(5_000)).as("bounded").isEqualTo(4_800);
  }

  @Test
  void aNearMissIsForgottenSoon() {
    adaptiveTimeout.outlasted(500, 0);
    assertThat(adaptiveTimeout.waitMs(30_000)).isEqualTo(1_200);
    assertThat(adaptiveTimeout.waitMs(30_001)).isEqualTo(600);
    adaptiveTimeout.outlasted(100, 31_000);
    assertThat(adaptiveTimeout.waitMs(31_000)).isEqualTo(600);
  }
}

package io.dure.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RateLimitTest {
  private final RateLimit limit = new RateLimit(1_000);

  @Test
  void idleTimeIsCreditedOnlyBriefly() {
    limit.take(2_000, 60_000);

    assertThat(limit.delayMs(60_000)).isEqualTo(1_900);
    assertThat(limit.delayMs(61_900)).isZero();
  }

  @Test
  void higherRateAppliesToTheCurrentWait() {
    limit.take(1_000_100, 60_000);
    limit.setRate(1_000_000);

    assertThat(limit.delayMs(60_000)).isEqualTo(1_000);
  }

  @Test
  void bucketStartsFullAndHasNothingAvailableWhileItIsOverdrawn() {
    var bucket = new RateLimit(1_000, 200);
    assertThat(bucket.availableBytes(0)).isEqualTo(200);

    bucket.take(500, 0);

    assertThat(bucket.availableBytes(300)).isZero();
    assertThat(bucket.availableBytes(350)).isEqualTo(50);
    assertThat(bucket.availableBytes(9_000)).isEqualTo(200);
  }
}

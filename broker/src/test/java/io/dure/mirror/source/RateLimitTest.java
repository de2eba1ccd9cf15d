package io.dure.mirror.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.RateLimit;
import org.junit.jupiter.api.Test;

class RateLimitTest {
  private final RateLimit limit = new RateLimit(1_000);

  @Test
  void idleTimeIsCreditedOnlyBriefly() {
    limit.onRead(2_000, 60_000);

    assertThat(limit.delayMs(60_000)).isEqualTo(1_900);
    assertThat(limit.delayMs(61_900)).isZero();
  }

  @Test
  void higherRateAppliesToTheCurrentWait() {
    limit.onRead(1_000_100, 60_000);
    limit.setRate(1_000_000);

    assertThat(limit.delayMs(60_000)).isEqualTo(1_000);
  }
}

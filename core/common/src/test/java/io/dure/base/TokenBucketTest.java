package io.dure.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Quota;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
  private static final double QUOTA = 5;
  private static final long WINDOW_MS = 11_000;

  @Test
  void throttleTimeMatchesKafkaTokenBucket() {
    var random = new Random(1);
    var config =
        new MetricConfig()
            .samples(11)
            .timeWindow(1, TimeUnit.SECONDS)
            .quota(Quota.upperBound(QUOTA));
    var kafkas = new org.apache.kafka.common.metrics.stats.TokenBucket();
    TokenBucket bucket = TokenBucket.full(WINDOW_MS);
    long nowMs = 1_000_000;
    int waits = 0;
    for (int i = 0; i < 2_000; i++) {
      nowMs += random.nextInt(random.nextInt(50) == 0 ? 30_000 : 1_000);
      double tokens = random.nextInt(10) - 1.5;
      bucket = bucket.take(tokens, QUOTA, nowMs);
      kafkas.record(config, tokens, nowMs);

      long kafkasMs = Math.round(-kafkas.measure(config, nowMs) / QUOTA * 1_000);
      assertThat(bucket.waitMs(QUOTA, nowMs)).isCloseTo(Math.max(0, kafkasMs), within(1L));
      waits += kafkasMs > 0 ? 1 : 0;
    }
    assertThat(waits).isBetween(100, 1_900);
  }

  @Test
  void clientHonoringThrottleTimeAveragesItsQuota() {
    TokenBucket bucket = TokenBucket.full(WINDOW_MS);
    long startMs = 1_000_000;
    long nowMs = startMs;
    double used = 0;
    while (nowMs < startMs + 600_000) {
      assertThat(bucket.waitMs(QUOTA, nowMs)).isZero();
      bucket = bucket.take(70, QUOTA, nowMs);
      used += 70;
      nowMs += bucket.waitMs(QUOTA, nowMs);
    }
    assertThat(used / 600).isCloseTo(QUOTA, within(QUOTA / 20));
  }

  @Test
  void bucketIsFullAfterUsedTokensAreRefilled() {
    TokenBucket bucket = TokenBucket.full(WINDOW_MS).take(10, 2, 1_000);

    assertThat(bucket.isFull(5_999)).isFalse();
    assertThat(bucket.isFull(6_000)).isTrue();
  }
}

package io.dure.runtime.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how a partition's write rate is averaged, and which changes are reported. */
class PartitionLoadTest {
  private static final long ROUND_MS = 10_000;
  private static final long MB = 1L << 20;

  private final PartitionLoad load = new PartitionLoad();
  private long nowMs = 5_000;

  private void sample(int rounds, int bytesPerSecond, boolean learning) {
    for (int i = 0; i < rounds; i++) {
      load.measure(nowMs, learning);
      nowMs += ROUND_MS;
      load.recordWrite((int) (bytesPerSecond * ROUND_MS / 1000));
    }
    load.measure(nowMs, learning);
  }

  @Test
  void rateIsKnownAfterFirstRound() {
    load.measure(nowMs, false);
    assertThat(load.isKnown(ROUND_MS)).isFalse();

    sample(1, 10_000, false);

    assertThat(load.isKnown(ROUND_MS)).isTrue();
    assertThat(load.bytesPerSecond()).isEqualTo(10_000);
  }

  @Test
  void averageSmoothsBurstsAndFollowsSustainedLoad() {
    sample(20, 10_000, false);
    sample(1, 100_000, false);
    assertThat(load.bytesPerSecond()).isLessThan(30_000);

    sample(20, 100_000, false);
    assertThat(load.bytesPerSecond()).isGreaterThan(95_000);
  }

  @Test
  void learnerTrafficIsNotCounted() {
    sample(5, 100_000_000, true);
    assertThat(load.isKnown(ROUND_MS)).isFalse();

    sample(2, 10_000, false);

    assertThat(load.isKnown(ROUND_MS)).isTrue();
    assertThat(load.bytesPerSecond()).isEqualTo(10_000);
  }

  @Test
  void smallChangesAreNotReported() {
    assertThat(load.hasChangedSignificantly(0)).isTrue();
    load.onReported(100 * MB);

    assertThat(load.hasChangedSignificantly(109 * MB)).isFalse();
    assertThat(load.hasChangedSignificantly(91 * MB)).isFalse();
    assertThat(load.hasChangedSignificantly(112 * MB)).isTrue();
    assertThat(load.hasChangedSignificantly(88 * MB)).isTrue();
    load.onReported(2 * MB);
    assertThat(load.hasChangedSignificantly(5 * MB)).isFalse();
    sample(1, 200_000, false);
    assertThat(load.hasChangedSignificantly(2 * MB)).isTrue();
  }
}

package io.dure.runtime.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.model.LoadReport;
import io.dure.runtime.partition.replica.PartitionLoad.Duty;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how the rates of a partition are averaged, and which changes are reported. */
class PartitionLoadTest {
  private static final long ROUND_MS = 10_000;
  private static final long MB = 1L << 20;

  private final PartitionLoad load = new PartitionLoad();
  private List<NodeId> replicas = List.of(NodeId.of(1), NodeId.of(2));
  private long nowMs = 5_000;

  private void sample(int rounds, int writtenPerSecond, int fetchedPerSecond, Duty duty) {
    load.measure(nowMs, ROUND_MS, duty, 0, replicas);
    for (int i = 0; i < rounds; i++) {
      nowMs += ROUND_MS;
      load.recordWrite(writtenPerSecond * 10);
      load.measure(nowMs, ROUND_MS, duty, fetchedPerSecond * 10L, replicas);
    }
  }

  private Optional<LoadReport> report(long bytes, boolean repeats) {
    return load.takeReport(PartitionId.METADATA, bytes, ROUND_MS, repeats);
  }

  private LoadReport report() {
    return report(0, true).orElseThrow();
  }

  @Test
  void ratesAreKnownAfterFirstRound() {
    sample(0, 0, 0, Duty.LEADER);
    assertThat(report(0, true)).isEmpty();

    sample(1, 10_000, 30_000, Duty.LEADER);

    assertThat(report())
        .isEqualTo(new LoadReport(PartitionId.METADATA, 0, 10_000, 30_000, 10_000, false, 0));
  }

  @Test
  void averagesSmoothBurstsAndFollowSustainedLoad() {
    sample(40, 10_000, 10_000, Duty.LEADER);
    sample(1, 100_000, 100_000, Duty.LEADER);
    assertThat(report().bytesPerSecond()).isLessThan(30_000);
    assertThat(report().fetchedBytesPerSecond()).isLessThan(14_000);

    sample(100, 100_000, 100_000, Duty.LEADER);
    assertThat(report().bytesPerSecond()).isGreaterThan(95_000);
    assertThat(report().fetchedBytesPerSecond()).isGreaterThan(95_000);
  }

  @Test
  void movesAndFetchesFromFollowersAreNotCounted() {
    sample(5, 100_000_000, 0, Duty.LEARNER);
    sample(1, 10_000, 100_000_000, Duty.FOLLOWER);
    assertThat(report(0, true)).isEmpty();

    sample(1, 10_000, 0, Duty.LEADER);

    assertThat(report().bytesPerSecond()).isEqualTo(10_000);
    assertThat(report().fetchedBytesPerSecond()).isZero();
  }

  @Test
  void writesAreSteadyFromTheirFirstMinuteUntilTheyPause() {
    sample(5, 10, 0, Duty.LEADER);
    assertThat(report().isWrittenSteadily()).isFalse();
    sample(1, 10, 0, Duty.LEADER);
    assertThat(report(0, false).orElseThrow().isWrittenSteadily()).isTrue();
    sample(3, 0, 0, Duty.LEADER);
    assertThat(report(0, false).orElseThrow().isWrittenSteadily()).isFalse();
  }

  @Test
  void followerReportsAnExchangeForAnHour() {
    sample(30, 0, 0, Duty.FOLLOWER);
    replicas = replicas.reversed();
    sample(359, 0, 0, Duty.FOLLOWER);
    assertThat(report().leaderKeptMs()).isEqualTo(10_000);

    sample(1, 0, 0, Duty.FOLLOWER);
    assertThat(report(0, true)).isEmpty();
  }

  @Test
  void smallChangesAreNotReported() {
    sample(1, 0, 0, Duty.LEADER);
    assertThat(report(100 * MB, false)).isPresent();
    assertThat(report(101 * MB, false)).isEmpty();
    assertThat(report(97 * MB, false)).isPresent();
    sample(1, 0, 200_000, Duty.LEADER);
    assertThat(report(97 * MB, false)).isPresent();
  }
}

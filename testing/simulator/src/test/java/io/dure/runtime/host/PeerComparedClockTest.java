package io.dure.runtime.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a wrong wall clock is detected and causes no deletion. */
class PeerComparedClockTest {
  private static final long DAYS_8 = TimeUnit.DAYS.toMillis(8);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private long nowMs = 5_000;
  private long aheadMs;

  private final PeerComparedClock clock =
      new PeerComparedClock(
          new Clock() {
            @Override
            public long nowMs() {
              return nowMs;
            }

            @Override
            public long wallMs() {
              return trueMs() + aheadMs;
            }
          });

  private long trueMs() {
    return 1_700_000_000_000L + nowMs;
  }

  @Test
  void clockJumpIsTrustedAfterOneHourWithoutPeers() {
    aheadMs = DAYS_8;
    assertThat(clock.wallIsPlausible()).isFalse();
    nowMs += PeerComparedClock.ACCEPT_JUMP_AFTER_MS - 1;
    assertThat(clock.wallIsPlausible()).isFalse();
    nowMs++;
    assertThat(clock.wallIsPlausible()).isTrue();
  }

  @Test
  void correctedClockIsTrustedImmediately() {
    aheadMs = -DAYS_8;
    assertThat(clock.wallIsPlausible()).isFalse();
    aheadMs = 500;
    assertThat(clock.wallIsPlausible()).isTrue();
  }

  @Test
  void clockThatDisagreesWithMajorityIsNeverTrusted() {
    aheadMs = DAYS_8;
    clock.onPeerTime(N2, trueMs());
    clock.onPeerTime(N3, trueMs() + 1_000);
    assertThat(clock.wallIsPlausible()).isFalse();
    nowMs += 10 * PeerComparedClock.ACCEPT_JUMP_AFTER_MS;
    assertThat(clock.wallIsPlausible()).isFalse();

    aheadMs = 0;
    assertThat(clock.wallIsPlausible()).as("without a new time from the peers").isTrue();
  }

  @Test
  void wrongPeerClockIsOutvotedWithThreeNodesButNotTwo() {
    clock.onPeerTime(N2, trueMs() + DAYS_8);
    assertThat(clock.wallIsPlausible()).isFalse();
    clock.onPeerTime(N3, trueMs());
    assertThat(clock.wallIsPlausible()).isTrue();
    clock.onPeerGone(N3);
    assertThat(clock.wallIsPlausible()).isFalse();
    clock.onPeerTime(N2, trueMs());
    assertThat(clock.wallIsPlausible()).isTrue();
  }

  @Test
  void plausibleTimeFollowsMajorityOrLastTrustedTime() {
    assertThat(clock.plausibleWallMs()).isEqualTo(trueMs());
    aheadMs = DAYS_8;
    nowMs += 10_000;
    assertThat(clock.plausibleWallMs()).as("no peers, after a jump").isEqualTo(trueMs());

    clock.onPeerTime(N2, trueMs() - 3 * DAYS_8);
    assertThat(clock.plausibleWallMs()).as("two clocks disagree").isEqualTo(trueMs());

    clock.onPeerTime(N2, trueMs() + 1_000);
    clock.onPeerTime(N3, trueMs() + 1_000);
    nowMs += 10_000;
    assertThat(clock.plausibleWallMs()).as("the majority's time").isEqualTo(trueMs() + 1_000);

    aheadMs = 500;
    assertThat(clock.plausibleWallMs())
        .as("after the clock is corrected")
        .isEqualTo(trueMs() + 500);
  }

  @Test
  void manySmallCorrectionsKeepClockTrusted() {
    clock.onPeerTime(N2, trueMs());
    for (int day = 0; day < 100; day++) {
      aheadMs += 4_000;
      assertThat(clock.wallIsPlausible()).isTrue();
    }
  }

  @Test
  @Tag("slow")
  void timeRetentionIsSuspendedWhileLeaderClockIsWrong() {
    var cluster = new SimCluster(5, 1, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    NodeId node = cluster.voters().getFirst();
    // This node has no queues, which would report that no record has to be spared.
    var unspared = Map.of("share.retention.bytes", Optional.of("0"));
    var partition = new PartitionId(client.createTopic("t", 1, 1, unspared), 0);
    client.produceUntilCommitted(partition, "kept");

    cluster.sim(node).setClockSkewMs(DAYS_8);
    cluster.runForMs(TimeUnit.MINUTES.toMillis(11));
    cluster.sim(node).setClockSkewMs(0);
    cluster.runForMs(TimeUnit.MINUTES.toMillis(6));
    assertThat(client.values(node, partition)).containsExactly("kept");

    cluster.sim(node).setClockSkewMs(DAYS_8);
    cluster.runForMs(TimeUnit.MINUTES.toMillis(71));
    assertThat(client.read(node, partition, 0))
        .as("the new time has persisted")
        .isInstanceOf(ReadOutcome.Rejected.class);
  }
}

package io.dure.sim.sites;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimCluster;
import io.dure.sim.SimLinks;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replication and elections between distant brokers. All times are virtual. */
class LongLinkTest {
  @ParameterizedTest
  @ValueSource(longs = {60, 150})
  void steadyWritesCommitInOneRoundTrip(long roundTripMs) {
    var cluster = new DistantCluster(DistantCluster.threeSites(1, roundTripMs));

    assertThat(cluster.commitP99Ms(1_000, 1_000, 100)).isBetween(roundTripMs, roundTripMs + 10);
  }

  @Test
  void burstOnIdlePartitionCommitsInOneRoundTrip() {
    var cluster = new DistantCluster(DistantCluster.threeSites(1, 150));

    assertThat(cluster.commitP99Ms(50, 10, 100)).isBetween(150L, 160L);
  }

  @Test
  void frequentWritesShareMessages() {
    for (long roundTripMs : new long[] {0, 150}) {
      var cluster = new DistantCluster(DistantCluster.threeSites(1, roundTripMs));
      List<PeerMessage> received = record(cluster.nodes());

      cluster.commitP99Ms(2_000, 50, 100);

      long perFollower = count(received, ReplicaMessage.Append.class) / 2;
      assertThat(perFollower).isLessThan(2_000 / 3);
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(ints = {2, 60, 150, 400})
  void killedControllerIsReplacedInOneElection(int roundTripMs) {
    for (long seed = 0; seed < 5; seed++) {
      var cluster = new DistantCluster(DistantCluster.threeSites(seed, roundTripMs));
      int epoch = cluster.controllerEpoch();

      long failoverMs = cluster.failoverMs(cluster.partition(true), cluster.nodes()::kill);

      assertThat(cluster.controllerEpoch()).as("seed %d", seed).isEqualTo(epoch + 1);
      assertThat(failoverMs).as("seed %d", seed).isLessThan(9L * roundTripMs + 150);
    }
  }

  @Test
  void fenceIsNotResentWhileItsResponseIsUnderWay() {
    var cluster = new DistantCluster(DistantCluster.threeSites(1, 400));
    List<PeerMessage> received = record(cluster.nodes());

    cluster.failoverMs(cluster.partition(false), cluster.nodes()::kill);

    assertThat(received).filteredOn(PeerMessage.Fence.class::isInstance).hasSize(1);
  }

  @Test
  void preferredLeaderInDistantSiteLeadsAgainAfterOneElection() {
    var links =
        new SimLinks()
            .withRacks(List.of("a", "a", "b"))
            .withLink("a", "b", 400, DistantCluster.GIGABIT);
    var cluster = new DistantCluster(new SimCluster(1, 3, 1).withLinks(links));
    NodeId distant = NodeId.of(3);
    PartitionId partition =
        cluster.partitions().stream()
            .filter(each -> cluster.image(each).firstReplica().equals(distant))
            .findFirst()
            .orElseThrow();
    cluster.failoverMs(partition, cluster.nodes()::kill);
    int epoch = cluster.image(partition).epoch();

    cluster.nodes().start(distant);

    cluster.nodes().runUntil("an election", 20_000, () -> cluster.image(partition).epoch() > epoch);
    assertThat(cluster.leader(partition)).isEqualTo(distant);
  }

  /** Returns the messages that the running nodes receive from now on. */
  private static List<PeerMessage> record(SimCluster nodes) {
    List<PeerMessage> received = new ArrayList<>();
    nodes.dropMessages(message -> !received.add(message));
    return received;
  }

  private static long count(List<PeerMessage> messages, Class<? extends ReplicaMessage> type) {
    return messages.stream()
        .filter(each -> each instanceof PeerMessage.Replication m && type.isInstance(m.message()))
        .count();
  }
}

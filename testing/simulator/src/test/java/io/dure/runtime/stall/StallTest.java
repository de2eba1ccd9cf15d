package io.dure.runtime.stall;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.runtime.Node;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.sim.SimNode.DiskStall;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests complete nodes whose disks stall. */
class StallTest extends WrittenCluster {
  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "1, WRITES, false", "1, WRITES, true", "4, WRITES, false", "4, WRITES, true",
    "8, WRITES, false", "8, WRITES, true", "4, FLUSHES, false", "4, FLUSHES, true"
  })
  void writesResumeAndTheBrokerReturnsWithItsDisk(int loops, DiskStall kind, boolean controller) {
    start(3, loops, 3);
    SimNode stalled = node(controller);
    SimNode other = node(!controller);

    stalled.stallDisk(kind);

    assertThat(longestWrite(stalled, 10_000)).isLessThan(5_000);
    assertThat(stalled.isWithdrawn()).isTrue();
    assertThat(other.node().image().isLive(stalled.id())).isFalse();

    stalled.resumeDisk();

    cluster.runUntil("the broker is live", 3_000, () -> other.node().image().isLive(stalled.id()));
    awaitAllEqual();
    assertThat(stalled.node().withdrawal().count()).isOne();
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"4, 1, WRITES", "4, 8, WRITES", "5, 2, FLUSHES", "3, 2, WRITES"})
  void repeatedStallsOfANeededReplicaCostNoMoreThanTheyLast(int nodes, int loops, DiskStall kind) {
    start(new SimCluster(3, nodes, loops), 12, 3);
    List<NodeId> voters = client.controller().image().voters();
    NodeId down =
        cluster.voters().stream().max(comparing(id -> !voters.contains(id))).orElseThrow();
    cluster.stop(down);
    cluster.runForMs(3_000);
    SimNode stalled = node(false);

    for (int i = 0; i < 3; i++) {
      assertThat(stall(stalled, kind)).isBetween(3_000L, 3_500L);
    }

    cluster.start(down);
    awaitAllEqual();
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"2, 1", "3, 8"})
  void repeatedStallsWithTwoReplicasCostNoMoreThanTheyLast(int nodes, int loops) {
    start(new SimCluster(3, nodes, loops), 6, 2);
    SimNode stalled = node(false);

    for (int i = 0; i < 3; i++) {
      assertThat(stall(stalled, DiskStall.WRITES)).isBetween(3_000L, 3_500L);
    }

    awaitAllEqual();
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"1, WRITES", "4, FLUSHES"})
  void leadershipBacksOffAfterRepeatedStallsButTheBrokerFollows(int loops, DiskStall kind) {
    start(3, loops, 3);
    SimNode stalled = node(false);
    List<Long> delaysS = new ArrayList<>();

    for (int i = 0; i < 4; i++) {
      cluster.runForMs(i == 3 ? 60_000 : 0);
      stall(stalled, kind);
      assertThat(client.controller().image().isLive(stalled.id())).isTrue();
      delaysS.add(
          cluster.runUntil("it leads", 70_000, () -> leaderships(stalled.id()) > 0) / 5_000 * 5);
    }

    assertThat(delaysS).containsExactly(0L, 15L, 60L, 0L);
  }

  @Test
  @Tag("slow")
  void peersThatIgnoreTheAnnouncementDetectTheSilence() {
    start(3, 8, 3);
    cluster.dropMessages(message -> message instanceof PeerMessage.Stall);
    SimNode stalled = node(true);

    stalled.stallDisk(DiskStall.WRITES);

    assertThat(longestWrite(stalled, 10_000)).isLessThan(5_000);
    stalled.resumeDisk();
    cluster.runForMs(5_000);
    awaitAllEqual();
  }

  @Test
  void announcementReplacesTheBrokerWithoutATimeout() {
    start(3, 8, 3);
    SimNode stalled = node(true);
    SimNode other = node(false);
    stalled.stallDisk(DiskStall.FLUSHES);
    partitions.forEach(partition -> client.produceUntilCommitted(partition, "unflushed"));

    cluster.runUntil("the broker withdraws", 3_000, stalled::isWithdrawn);

    cluster.runUntil("it is fenced", 200, () -> !other.node().image().isLive(stalled.id()));
  }

  @Test
  void recordsThatTheAnnouncementHasOvertakenAreNoSignOfLife() {
    start(3, 4, 3);
    NodeId peer = node(false).id();
    Node observer = node(true).node();

    observer.onPeerMessage(peer, new PeerMessage.Stall(true));
    observer.onPeerMessage(peer, new PeerMessage.LogStart(partitions.getFirst(), 0, 0, 0));

    assertThat(observer.peers().reachable(peer)).isFalse();
  }

  @Test
  void withdrawnBrokerSendsNoHeartbeats() {
    start(3, 4, 3);
    cluster.dropMessages(message -> message instanceof PeerMessage.Stall);
    SimNode stalled = node(false);
    stalled.stallDisk(DiskStall.FLUSHES);

    longestWrite(stalled, 5_000);

    assertThat(node(true).node().peers().reachable(stalled.id())).isFalse();
  }

  @Test
  @Tag("slow")
  void brokersWhoseSharedStorageStallsDoNotWithdraw() {
    start(3, 4, 3);
    cluster.alive().forEach(sim -> sim.stallDisk(DiskStall.FLUSHES));
    partitions.forEach(partition -> client.send(client.awaitLeader(partition), partition, "x"));

    cluster.runForMs(10_000);

    assertThat(cluster.alive()).allMatch(sim -> sim.node().withdrawal().count() == 0);
  }

  @Test
  void brokerOfTwoDoesNotWithdraw() {
    start(2, 4, 2);
    SimNode stalled = node(false);
    stalled.stallDisk(DiskStall.FLUSHES);
    partitions.forEach(partition -> client.send(client.awaitLeader(partition), partition, "x"));

    cluster.runForMs(10_000);

    assertThat(stalled.node().withdrawal().count()).isZero();
  }

  @Test
  void withdrawnBrokerReturnsAtOnceWhenItIsNeeded() {
    start(3, 4, 3);
    SimNode stalled = node(false);
    stalled.stallDisk(DiskStall.FLUSHES);
    longestWrite(stalled, 3_000);
    assertThat(stalled.isWithdrawn()).isTrue();

    cluster.kill(node(true).id());

    cluster.runUntil("the broker returns", 300, () -> !stalled.isWithdrawn());
  }
}

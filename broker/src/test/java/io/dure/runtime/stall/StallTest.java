package io.dure.runtime.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.runtime.Node;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.sim.SimNode.DiskStall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests complete nodes whose disks stall. */
class StallTest {
  private SimCluster cluster;
  private SimClient client;
  private List<PartitionId> partitions;

  private void start(int nodes, int loops, int partitionCount) {
    cluster = new SimCluster(3, nodes, loops).startAll();
    client = new SimClient(cluster);
    client.awaitServing();
    TopicId topic = client.createTopic("t", partitionCount, nodes);
    partitions =
        IntStream.range(0, partitionCount).mapToObj(i -> new PartitionId(topic, i)).toList();
    partitions.forEach(partition -> client.produceUntilCommitted(partition, "first"));
    cluster.runForMs(3_000);
  }

  private SimNode node(boolean isController) {
    return cluster.alive().stream()
        .filter(sim -> sim.node().metadata().controllerHere() == isController)
        .findFirst()
        .orElseThrow();
  }

  private Optional<NodeId> leader(SimNode asked, PartitionId partition) {
    return asked.node().image().partition(partition).orElseThrow().leader();
  }

  /** Sends a record to each partition every 100 ms until one is committed. Returns the time. */
  private long writeToAll(SimNode asked) {
    long startMs = cluster.scheduler().nowMs();
    List<PartitionId> left = new ArrayList<>(partitions);
    while (!left.isEmpty() && cluster.scheduler().nowMs() - startMs < 30_000) {
      List<Runnable> checks = new ArrayList<>();
      for (PartitionId partition : left) {
        leader(asked, partition)
            .map(leader -> client.send(leader, partition, "next"))
            .ifPresent(response ->
                checks.add(() -> {
                  if (response.isDone() && response.get() instanceof AppendOutcome.Committed) {
                    left.remove(partition);
                  }
                }));
      }
      cluster.runForMs(100);
      checks.forEach(Runnable::run);
    }
    return cluster.scheduler().nowMs() - startMs;
  }

  /** Writes for the given time, and returns the longest time that a round of writes took. */
  private long longestWrite(SimNode stalled, long forMs) {
    SimNode asked =
        cluster.alive().stream().filter(sim -> sim != stalled).findFirst().orElseThrow();
    long longestMs = 0;
    for (long untilMs = cluster.scheduler().nowMs() + forMs;
        cluster.scheduler().nowMs() < untilMs; ) {
      longestMs = Math.max(longestMs, writeToAll(asked));
    }
    return longestMs;
  }

  private void awaitAllEqual() {
    cluster.runForMs(3_000);
    for (PartitionId partition : partitions) {
      long end = client.produceUntilCommitted(partition, "last") + 1;
      for (SimNode sim : cluster.alive()) {
        cluster.runUntil(
            sim.id() + " has caught up",
            200,
            () -> sim.node().describe(partition).contains(" end " + end + " "));
      }
    }
  }

  @ParameterizedTest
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

  @Test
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

    assertThat(observer.reachable(peer)).isFalse();
  }

  @Test
  void withdrawnBrokerSendsNoHeartbeats() {
    start(3, 4, 3);
    cluster.dropMessages(message -> message instanceof PeerMessage.Stall);
    SimNode stalled = node(false);
    stalled.stallDisk(DiskStall.FLUSHES);

    longestWrite(stalled, 5_000);

    assertThat(node(true).node().reachable(stalled.id())).isFalse();
  }

  @Test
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

package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import org.junit.jupiter.api.Test;

/** Tests how often replicas are ticked. */
class ReplicaTickerTest {
  private static final int PARTITIONS = 100;

  /** A settled replica is ticked every ten seconds, and any other idle replica every second. */
  private static final long OFTEN_MS = 1_500;

  private static final long SELDOM_MS = 10_000;

  private final SimCluster cluster = new SimCluster(7, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  private long notTickedFor(NodeId node, long ms) {
    long nowMs = cluster.scheduler().nowMs();
    return cluster.node(node).replicasByLoop().stream()
        .flatMap(replicas -> replicas.hosts().stream())
        .filter(host -> host.activity().sinceTickMs(nowMs) > ms)
        .count();
  }

  @Test
  void idleReplicasAreRarelyTickedUntilBrokerIsUnreachable() {
    client.awaitServing();
    client.createTopic("quiet", PARTITIONS, 3);
    NodeId node = cluster.voters().getFirst();
    cluster.runForMs(20_000);
    assertThat(notTickedFor(node, OFTEN_MS)).isGreaterThan(PARTITIONS / 2);

    cluster.kill(cluster.voters().getLast());
    cluster.runForMs(6_000);
    assertThat(notTickedFor(node, OFTEN_MS)).isZero();

    cluster.start(cluster.voters().getLast());
    cluster.runForMs(30_000);
    assertThat(notTickedFor(node, OFTEN_MS)).isGreaterThan(PARTITIONS / 2);
    assertThat(notTickedFor(node, SELDOM_MS + OFTEN_MS)).isZero();
  }

  @Test
  void streamingReplicasShareTheTicksUntilTheyWaitForAFollower() {
    client.awaitServing();
    TopicId topic = client.createTopic("busy", PARTITIONS, 3);
    NodeId node = cluster.voters().getFirst();
    cluster.runForMs(1_000);
    for (int i = 0; i < PARTITIONS; i++) {
      var partition = new PartitionId(topic, i);
      client.send(client.awaitLeader(partition), partition, "v");
    }
    cluster.runForMs(500);
    assertThat(notTickedFor(node, 55)).isGreaterThan(PARTITIONS / 3);
    assertThat(notTickedFor(node, 250)).isZero();

    NodeId follower = cluster.voters().getLast();
    cluster.sim(follower).freeze();
    cluster.node(node).peerConnected(follower);
    cluster.runForMs(55);

    assertThat(cluster.node(node).replicasByLoop().getFirst().hosts())
        .filteredOn(host -> host.replica().leads())
        .isNotEmpty()
        .allMatch(host -> host.activity().sinceTickMs(cluster.scheduler().nowMs()) <= 55);
  }
}

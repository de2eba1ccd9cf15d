package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import org.junit.jupiter.api.Test;

/** Tests how often idle replicas are ticked. */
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
}

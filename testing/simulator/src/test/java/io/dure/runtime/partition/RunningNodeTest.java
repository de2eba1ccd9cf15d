package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.log.format.LogFixture;
import io.dure.metadata.ConfigResource;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the startup of complete nodes and later changes to their settings. */
class RunningNodeTest {
  private static void set(SimClient client, ConfigResource resource, String key, String value) {
    var alteration =
        new Command.Alteration(
            new Command.ConfigTarget.Of(resource),
            false,
            List.of(new Command.ConfigChange(key, Command.Change.SET, value)));
    client
        .controller()
        .command(new Command.AlterConfigs(List.of(alteration), false), Runnable::run, _ -> {});
  }

  private static List<Long> compactionChecks(SimCluster cluster, NodeId node) {
    return cluster.node(node).replicasByLoop().stream()
        .map(LoopReplicas::compactionCheckMs)
        .toList();
  }

  @Test
  void nodeRegistersAsSoonAsControllerIsElected() {
    var cluster = new SimCluster(1, 1, 1);
    NodeId alone = cluster.voters().getFirst();
    cluster.start(alone);
    cluster.runUntil(
        "a controller is elected", 5_000, () -> cluster.node(alone).metadata().controllerHere());

    assertThat(
            cluster.runUntil("the node is serving", 5_000, () -> cluster.node(alone).isServing()))
        .isLessThan(50);
  }

  @Test
  void dynamicSettingsOverrideStartupSettings() {
    var cluster = new SimCluster(1, 3, 1);
    var client = new SimClient(cluster);
    cluster.startAll();
    client.awaitServing();
    client.createTopic("t", 1, 3);
    NodeId changed = cluster.voters().getFirst();
    List<Long> started = compactionChecks(cluster, changed);

    set(client, ConfigResource.broker(changed), "log.cleaner.backoff.ms", " 7 ");
    set(client, ConfigResource.ALL_BROKERS, "producer.id.expiration.ms", "9");
    cluster.runForMs(1_000);

    assertThat(compactionChecks(cluster, changed)).containsOnly(7L);
    assertThat(compactionChecks(cluster, cluster.voters().getLast())).isEqualTo(started);
    for (NodeId node : cluster.voters()) {
      NodeProbe.each(
          cluster.node(node),
          replica -> {
            if (!replica.partition().equals(PartitionId.METADATA)) {
              assertThat(replica.log().settings().producerExpiryMs()).isEqualTo(9);
            }
          });
    }
  }

  @Test
  void everyIdleReplicaExpiresProducersByTheBrokersClock() {
    var cluster = new SimCluster(1, 3, 1);
    var client = new SimClient(cluster);
    cluster.startAll();
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    set(client, ConfigResource.ALL_BROKERS, "producer.id.expiration.ms", "20000");
    cluster.runForMs(1_000);
    NodeId leader = client.controller().leaderForClients(partition).orElseThrow().leader();
    cluster
        .node(leader)
        .partitions()
        .append(
            partition,
            LogFixture.batch(1, 7, 0, 0),
            -1,
            cluster.scheduler().nowMs() + 1_000,
            Runnable::run,
            _ -> {});

    cluster.runForMs(19_000);
    assertThat(producerCounts(cluster, partition)).containsExactly(1, 1, 1);
    cluster.runForMs(13_000);
    assertThat(producerCounts(cluster, partition)).containsExactly(0, 0, 0);
  }

  private static List<Integer> producerCounts(SimCluster cluster, PartitionId partition) {
    List<Integer> counts = new ArrayList<>();
    for (NodeId node : cluster.voters()) {
      NodeProbe.each(
          cluster.node(node),
          replica -> {
            if (replica.partition().equals(partition)) {
              counts.add(replica.log().evictableProducers().entries());
            }
          });
    }
    return counts;
  }
}

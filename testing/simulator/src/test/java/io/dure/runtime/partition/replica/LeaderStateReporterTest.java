package io.dure.runtime.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.Node;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the ISR that users see for a newly created partition. */
class LeaderStateReporterTest {
  private final SimCluster cluster = new SimCluster(7, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  private void assertIsrSizeInEveryImage(PartitionId partition, int inSync) {
    for (SimNode node : cluster.alive()) {
      assertThat(node.node().image().partition(partition).map(PartitionImage::inSync))
          .hasValueSatisfying(there -> assertThat(there).hasSize(inSync));
    }
  }

  /** Followers join one at a time, which is normal and must not be reported as a smaller ISR. */
  @Test
  void newPartitionAlwaysReportsFullIsr() {
    client.awaitServing();
    for (int i = 0; i < 20; i++) {
      var partition = new PartitionId(client.createTopic("t" + i, 1, 3), 0);
      cluster.runUntil(
          "all brokers see the partition",
          1_000,
          () ->
              cluster.alive().stream()
                  .allMatch(node -> node.node().image().partition(partition).isPresent()));
      for (int ms = 0; ms < 500; ms++) {
        assertIsrSizeInEveryImage(partition, 3);
        cluster.runForMs(1);
      }
    }
  }

  @Test
  void frozenFollowerIsReportedOutOfSync() {
    client.awaitServing();
    Node controller = client.controller();
    SimNode offline =
        cluster.alive().stream()
            .filter(node -> node.node() != controller)
            .findFirst()
            .orElseThrow();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    offline.freeze();

    cluster.runUntil(
        "the follower is reported out of sync",
        10_000,
        () ->
            controller
                .image()
                .partition(partition)
                .filter(there -> !there.inSync().contains(offline.id()))
                .isPresent());
  }

  @Test
  void unreachableFollowerIsReportedOutOfSyncWithoutWrites() {
    client.awaitServing();
    NodeId controller = controllerId();
    PartitionId partition = partitionNotLedBy(controller);
    client.produceUntilCommitted(partition, "v");
    cluster.runForMs(5_000);
    NodeId leader = client.leader(partition).orElseThrow();
    NodeId offline =
        cluster.voters().stream()
            .filter(node -> !node.equals(leader) && !node.equals(controller))
            .findFirst()
            .orElseThrow();

    cluster.disconnect(leader, offline);
    cluster.runForMs(500);
    assertIsrSizeInEveryImage(partition, 3);
    cluster.runUntil(
        "the follower is reported out of sync", 5_000, () -> !inSync(partition).contains(offline));

    cluster.reconnectAll();
    cluster.runUntil(
        "the follower rejoins the ISR", 5_000, () -> inSync(partition).contains(offline));
  }

  private PartitionId partitionNotLedBy(NodeId node) {
    TopicId topic = client.createTopic("t", 3, 3);
    return Stream.of(0, 1, 2)
        .map(index -> new PartitionId(topic, index))
        .filter(partition -> !client.leader(partition).orElseThrow().equals(node))
        .findFirst()
        .orElseThrow();
  }

  private NodeId controllerId() {
    return cluster.alive().stream()
        .filter(node -> node.node() == client.controller())
        .map(SimNode::id)
        .findFirst()
        .orElseThrow();
  }

  private Set<NodeId> inSync(PartitionId partition) {
    return client.controller().image().partition(partition).orElseThrow().inSync();
  }
}

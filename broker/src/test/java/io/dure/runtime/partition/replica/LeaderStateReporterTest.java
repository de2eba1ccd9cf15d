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

/** What people see of who is in sync with a partition that has just been made. */
class LeaderStateReporterTest {
  private final SimCluster cluster = new SimCluster(7, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  private void eachImageShows(PartitionId partition, int inSync) {
    for (SimNode node : cluster.alive()) {
      assertThat(node.node().image().partition(partition).map(PartitionImage::inSync))
          .hasValueSatisfying(there -> assertThat(there).hasSize(inSync));
    }
  }

  /** Followers join one by one; that is no trouble anybody should hear of. */
  @Test
  void aNewPartitionIsNeverSeenWithFewer() {
    client.awaitServing();
    for (int i = 0; i < 20; i++) {
      var partition = new PartitionId(client.createTopic("t" + i, 1, 3), 0);
      cluster.runUntil(
          "all know it",
          1_000,
          () ->
              cluster.alive().stream()
                  .allMatch(node -> node.node().image().partition(partition).isPresent()));
      for (int ms = 0; ms < 500; ms++) {
        eachImageShows(partition, 3);
        cluster.runForMs(1);
      }
    }
  }

  @Test
  void whoDoesNotComeIsToldOfAfterAll() {
    client.awaitServing();
    Node controller = client.controller();
    SimNode away =
        cluster.alive().stream()
            .filter(node -> node.node() != controller)
            .findFirst()
            .orElseThrow();
    away.freeze();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);

    cluster.runUntil(
        "it is told of",
        10_000,
        () ->
            controller
                .image()
                .partition(partition)
                .filter(there -> !there.inSync().contains(away.id()))
                .isPresent());
  }

  @Test
  void whoCannotBeReachedIsToldOfThoughNothingIsWritten() {
    client.awaitServing();
    NodeId controller = controllerId();
    PartitionId partition = partitionNotLedBy(controller);
    client.produceUntilCommitted(partition, "v");
    cluster.runForMs(5_000);
    NodeId leader = client.leader(partition).orElseThrow();
    NodeId away =
        cluster.voters().stream()
            .filter(node -> !node.equals(leader) && !node.equals(controller))
            .findFirst()
            .orElseThrow();

    cluster.cut(leader, away);
    cluster.runForMs(500);
    eachImageShows(partition, 3);
    cluster.runUntil("it is told of", 5_000, () -> !inSync(partition).contains(away));

    cluster.mendAll();
    cluster.runUntil("it is back", 5_000, () -> inSync(partition).contains(away));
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

package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.Seeds;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how quickly the partitions of a frozen broker accept writes again. */
class FrozenLeaderTest {
  private static final int SEEDS = Seeds.scaled(30);
  private static final int PARTITIONS = 6;
  private static final long BUDGET_MS = 1_000;

  @Test
  @Tag("slow")
  @Tag("seeds")
  void frozenLeaderIsReplacedWithinOneSecondEvenAfterRestarts() {
    for (int seed = 0; seed < SEEDS; seed++) {
      SimCluster cluster = new SimCluster(seed, 3, 1).startAll();
      SimClient client = new SimClient(cluster);
      client.awaitServing();
      TopicId topic = client.createTopic("t", PARTITIONS, 3);
      List<PartitionId> all =
          IntStream.range(0, PARTITIONS).mapToObj(i -> new PartitionId(topic, i)).toList();
      all.forEach(partition -> client.produceUntilCommitted(partition, "a"));
      restart(cluster, others(cluster).getFirst());
      restart(cluster, controller(cluster).id());

      NodeId frozen = others(cluster).getLast();
      assertThat(all).anyMatch(partition -> leader(cluster, partition).equals(Optional.of(frozen)));
      long frozenMs = cluster.scheduler().nowMs();
      cluster.sim(frozen).freeze();
      for (PartitionId partition : all) {
        cluster.runUntil(
            "another leader commits a record",
            10_000,
            () ->
                leader(cluster, partition)
                    .filter(leader -> !leader.equals(frozen))
                    .map(leader -> client.produce(leader, partition, "b"))
                    .filter(AppendOutcome.Committed.class::isInstance)
                    .isPresent());
      }

      assertThat(cluster.scheduler().nowMs() - frozenMs).as("seed %d", seed).isLessThan(BUDGET_MS);
    }
  }

  private static void restart(SimCluster cluster, NodeId node) {
    cluster.kill(node);
    cluster.runForMs(2_500);
    cluster.start(node);
    cluster.runForMs(cluster.rng().between(5_000, 7_000));
  }

  private static Optional<NodeId> leader(SimCluster cluster, PartitionId partition) {
    return controller(cluster).node().image().partition(partition).orElseThrow().leader();
  }

  private static List<NodeId> others(SimCluster cluster) {
    NodeId controller = controller(cluster).id();
    return cluster.voters().stream().filter(node -> !node.equals(controller)).toList();
  }

  private static SimNode controller(SimCluster cluster) {
    return cluster.alive().stream()
        .filter(node -> node.node().metadata().controllerHere())
        .findFirst()
        .orElseThrow();
  }
}

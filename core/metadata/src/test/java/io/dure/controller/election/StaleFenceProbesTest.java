package io.dure.controller.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A new controller probes every replica for its fenced epoch until the replica responds. */
class StaleFenceProbesTest {
  private final TestCluster cluster = TestCluster.of(6);

  @Test
  void replicaThatMissedAnElectionIsProbedAfterIt() {
    var replicas = List.of(new Command.Assignment(0, TestCluster.nodes(2, 3, 4, 5, 6)));
    cluster.create(new Command.NewTopic(cluster.freshId(), "t", -1, -1, replicas, Map.of()));
    PartitionId id = cluster.partition("t", 0).id();
    cluster.takeOver(1);
    cluster.disconnect(2);
    cluster.advanceTime(1_000, 3, 4, 5, 6);
    for (int node = 3; node <= 5; node++) {
      cluster.respondToFence(node, id, 1, 0, 10);
    }
    cluster.advanceTime(2_000, 3, 4, 5, 6);
    assertThat(cluster.partition("t", 0).leader()).isPresent();
    cluster.fences.clear();

    cluster.advanceTime(1_000, 3, 4, 5, 6);

    assertThat(cluster.fenceSentTo(6, id)).contains(1);
    assertThat(cluster.fenceSentTo(5, id)).isEmpty();
  }
}

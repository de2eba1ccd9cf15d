package io.dure.controller.election;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.ControllerEvent;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a responsive leader is kept when no other replica is eligible, regardless of other
 * probes in progress.
 */
class StuckLeadersTest {
  private final TestCluster cluster = TestCluster.of(4);

  private PartitionId createWith(Integer... replicas) {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(replicas))),
            Map.of()));
    return cluster.partition("t", 0).id();
  }

  private void reportStuck(int leader, PartitionId partition) {
    cluster.step(
        new ControllerEvent.CannotLeadReported(
            node(leader), partition, cluster.partition("t", 0).epoch()));
  }

  @Test
  void newControllerProbeGivesLeaderFullTimeout() {
    PartitionId id = createWith(2, 3, 4);
    cluster.disconnect(3);
    cluster.disconnect(4);
    cluster.advanceTime(5_000, 2);
    cluster.takeOver(1);

    reportStuck(2, id);
    cluster.advanceTime(900, 2);
    reportStuck(2, id);
    assertThat(cluster.fenceSentTo(2, id)).as("the leader is probed, not fenced").contains(0);

    cluster.advanceTime(100, 2);
    reportStuck(2, id);
    assertThat(cluster.fenceSentTo(2, id)).as("the leader did not respond").contains(1);
  }

  @Test
  void electionResponseCompletesEarlierProbe() {
    PartitionId id = createWith(2, 3, 4);
    cluster.takeOver(1);
    cluster.disconnect(2);
    cluster.respondToFence(4, id, 1, 0, 10);
    cluster.respondToFence(3, id, 1, 0, 11);
    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
    cluster.advanceTime(1_000, 3, 4);
    cluster.disconnect(4);

    reportStuck(3, id);

    assertThat(cluster.fenceSentTo(3, id)).as("the leader is probed, not fenced").contains(1);
  }
}

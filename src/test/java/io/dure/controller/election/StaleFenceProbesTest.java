package io.dure.controller.election;

import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which replicas the controller asks for the epoch that they are fenced for. */
class StaleFenceProbesTest {
  private final TestCluster cluster = TestCluster.of(4);

  private void reassign(Optional<List<NodeId>> replicas) {
    cluster.ask(
        new Command.AlterReassignments(List.of(new Command.Reassignment("t", 0, replicas)), true));
  }

  @Test
  void aBrokerThatIsNoMemberAnyMoreIsNotAsked() {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(1, 2, 3))),
            Map.of(),
            false));
    PartitionId id = cluster.partition("t", 0).id();
    reassign(Optional.of(nodes(1, 2, 4)));
    assertThat(cluster.fenceSentTo(4, id)).contains(0);
    reassign(Optional.empty());
    cluster.fences.clear();

    cluster.pass(1_000, 2, 3, 4);

    assertThat(cluster.fences).isEmpty();
  }

  /** It may have been fenced for a later epoch, by a controller that died with it. */
  @Test
  void aBrokerThatReturnsDuringAnElectionIsAskedUntilItAnswersThoughTheElectionIsOver() {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(2, 3, 4))),
            Map.of(),
            false));
    PartitionId id = cluster.partition("t", 0).id();
    cluster.gone(2);
    cluster.answerFence(3, id, 1, 0, 10);
    cluster.register(2);
    cluster.answerFence(4, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
    cluster.fences.clear();

    cluster.pass(1_000, 1, 2, 3, 4);
    assertThat(cluster.fenceSentTo(2, id)).contains(1);

    cluster.answerFence(2, id, 7, 0, 10);
    assertThat(cluster.fenceSentTo(3, id)).as("an election of its epoch begins").contains(7);
  }
}

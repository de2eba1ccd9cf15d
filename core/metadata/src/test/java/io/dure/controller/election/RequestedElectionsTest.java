package io.dure.controller.election;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.BalanceKeys;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.ConfigResource;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests preferred leader election requests for a partition that broker 3 leads in place of its
 * preferred leader.
 */
class RequestedElectionsTest {
  private final TestCluster cluster = TestCluster.of(3);

  @BeforeEach
  void electNonPreferredLeader() {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(2, 3, 1))),
            Map.of()));
    var id = cluster.partition("t", 0).id();
    cluster.disconnect(2);
    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFence(3, id, 1, 0, 11);
    cluster.register(2);
    cluster.respondToFence(2, id, 0, 0, 10);
    cluster.reportInSync("t", 0, 1, 2, 3);
    cluster.advanceTime(50, 2, 3);
    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
    cluster.fences.clear();
  }

  private List<CommandResult.PartitionDecision> elect(
      Optional<List<Command.PartitionRef>> partitions) {
    return ((CommandResult.PartitionsDecided)
            cluster.execute(new Command.ElectLeaders(false, partitions)))
        .partitions();
  }

  private CommandResult.Result elect() {
    return elect(Optional.of(List.of(new Command.PartitionRef("t", 0)))).getFirst().result();
  }

  @Test
  void inSyncPreferredLeaderIsElected() {
    assertThat(elect().error()).isEqualTo(WireError.NONE);
    assertThat(cluster.fenceSentTo(3, cluster.partition("t", 0).id())).contains(2);
  }

  @Test
  void drainedPreferredLeaderIsNotAvailable() {
    cluster.execute(
        new Command.AlterConfigs(
            List.of(
                new Command.Alteration(
                    new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS),
                    false,
                    List.of(
                        new Command.ConfigChange(
                            BalanceKeys.DRAINED.key(), Command.Change.SET, "2")))),
            false));

    assertThat(elect().error()).isEqualTo(WireError.PREFERRED_LEADER_NOT_AVAILABLE);
    assertThat(elect().message().orElseThrow()).contains("broker 2, is drained");
    assertThat(elect(Optional.empty())).as("election for all partitions").hasSize(1);
    assertThat(cluster.fences).as("no new epoch is started").isEmpty();
  }

  @Test
  void stoppingPreferredLeaderIsNotAvailable() {
    cluster.step(new ControllerEvent.ShutdownRequested(node(2), cluster.incarnation(2)));

    assertThat(elect().error()).isEqualTo(WireError.PREFERRED_LEADER_NOT_AVAILABLE);
    assertThat(cluster.fences).as("no new epoch is started").isEmpty();
  }
}

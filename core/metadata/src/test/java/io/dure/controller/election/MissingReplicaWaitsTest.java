package io.dure.controller.election;

import static io.dure.base.Assurance.CURRENT;
import static io.dure.base.Assurance.INTACT;
import static io.dure.base.Assurance.UNVERIFIED;
import static io.dure.controller.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Assurance;
import io.dure.base.NodeId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.metadata.PartitionImage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests partition elections in which a replica responds after an unclean shutdown. */
class MissingReplicaWaitsTest {
  private final TestCluster cluster =
      TestCluster.of(3, ControllerSettings.DEFAULTS.withUncleanRestartWaitMs(10_000));

  /** The partitions that broker 3 leads. */
  private final List<PartitionImage> partitions;

  MissingReplicaWaitsTest() {
    cluster.create("t", 6, 3);
    partitions =
        cluster.topic("t").partitions().stream()
            .filter(partition -> partition.firstReplica().equals(node(3)))
            .toList();
  }

  @Test
  void waitAndExpiryAreReportedOnceForAllPartitions() {
    cluster.disconnect(3);
    respond(1, 1, 10, UNVERIFIED);
    respond(2, 1, 10, INTACT);

    cluster.advanceTime(9_900, 1, 2);
    assertThat(leader()).isEmpty();
    cluster.advanceTime(5_000, 1, 2);

    assertThat(leader()).isPresent();
    assertThat(cluster.waitReports)
        .containsExactly(
            new ControllerEffect.WaitsForReplicas(List.of(node(3)), 2, 9_000),
            new ControllerEffect.WaitExpired(List.of(node(3)), 2));
  }

  @Test
  void failedReplicaEndsWait() {
    cluster.disconnect(3);
    respond(1, 1, 10, UNVERIFIED);
    respond(2, 1, 20, INTACT);
    cluster.register(3);

    respond(3, ControllerEvent.FenceResponse.DISK_FAILED, 0, Assurance.INCOMPLETE);
    cluster.advanceTime(50, 1, 2, 3);

    assertThat(leader()).contains(node(2));
  }

  /**
   * Otherwise, two short logs would be taken as proof that the end of the long log was never
   * committed.
   */
  @Test
  void unverifiedReplicaDoesNotQualifyShorterLogInPlannedElection() {
    cluster.step(new ControllerEvent.ShutdownRequested(node(3), cluster.incarnation(3)));
    respond(1, 1, 10, UNVERIFIED);
    respond(2, 1, 10, INTACT);
    respond(3, 1, 20, CURRENT);
    cluster.advanceTime(500, 1, 2, 3);

    assertThat(cluster.partition("t", partitions.getFirst().id().index()).epoch()).isEqualTo(1);
    assertThat(leader()).contains(node(3));
  }

  @Test
  void stuckLeaderIsReplacedByAnUnverifiedFollower() {
    cluster.step(new ControllerEvent.CannotLeadReported(node(3), partitions.getFirst().id(), 0));
    respond(3, 1, 20, CURRENT);
    respond(1, 1, 10, UNVERIFIED);
    respond(2, 1, 10, UNVERIFIED);

    assertThat(leader()).get().isIn(node(1), node(2));
  }

  private void respond(int broker, int epoch, long end, Assurance assurance) {
    for (PartitionImage partition : partitions) {
      cluster.respondToFences(
          broker, new ControllerEvent.FenceResponse(partition.id(), epoch, 0, 0, end, assurance));
    }
  }

  private Optional<NodeId> leader() {
    return cluster.partition("t", partitions.getFirst().id().index()).leader();
  }
}

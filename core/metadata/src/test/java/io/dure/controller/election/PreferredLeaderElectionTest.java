package io.dure.controller.election;

import static io.dure.controller.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.ControllerEvent;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how leadership returns to the preferred replicas. */
class PreferredLeaderElectionTest {
  private final TestCluster cluster = TestCluster.of(3);
  private final PartitionId id;

  /**
   * Sets up partition 1 with broker 2 as its preferred leader and broker 3 as its current leader,
   * because broker 2 was offline.
   */
  PreferredLeaderElectionTest() {
    cluster.create("t", 2, 3);
    id = cluster.partition("t", 1).id();
    cluster.disconnect(2);
    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFence(3, id, 1, 0, 10);
    cluster.register(2);
  }

  private Optional<NodeId> leader() {
    return cluster.partition("t", 1).leader();
  }

  private void respondFromAll(int epoch, long end1, long end2, long end3) {
    cluster.respondToFence(1, id, epoch, 1, end1);
    cluster.respondToFence(2, id, epoch, 1, end2);
    cluster.respondToFence(3, id, epoch, 1, end3);
  }

  @Test
  void preferredReplicaRegainsLeadershipAfterStayingInSync() {
    assertThat(leader()).contains(node(3));
    cluster.fences.clear();

    cluster.advanceTime(3_000, 1, 2, 3);
    assertThat(cluster.fenceSentTo(3, id).filter(epoch -> epoch > 1)).isEmpty();

    cluster.reportInSync("t", 1, 1, 2, 3);
    cluster.advanceTime(1_000, 1, 2, 3);
    assertThat(cluster.fenceSentTo(3, id).filter(epoch -> epoch > 1)).isEmpty();
    cluster.advanceTime(2_000, 1, 2, 3);
    assertThat(cluster.fenceSentTo(3, id)).contains(2);
    respondFromAll(2, 20, 20, 20);

    assertThat(leader()).contains(node(2));
    assertThat(cluster.partition("t", 1).epoch()).isEqualTo(2);
  }

  @Test
  void laggingPreferredReplicaWinsIfItHasAllCommittedRecords() {
    cluster.reportInSync("t", 1, 1, 2, 3);
    cluster.advanceTime(3_000, 1, 2, 3);

    respondFromAll(2, 19, 20, 25);

    assertThat(leader()).contains(node(2));
  }

  @Test
  void ineligiblePreferredReplicaIsRetriedWithBackoff() {
    int attempts = 0;
    int epoch = 1;
    for (int i = 0; i < 600; i++) {
      if (leader().isPresent() && cluster.partition("t", 1).inSync().size() < 3) {
        cluster.reportInSync("t", 1, 1, 2, 3);
      }
      cluster.advanceTime(100, 1, 2, 3);
      if (cluster
          .fenceSentTo(2, id)
          .filter(asked -> asked > cluster.partition("t", 1).epoch())
          .isPresent()) {
        attempts++;
        epoch++;
        respondFromAll(epoch, 25, 20, 25);
        cluster.fences.clear();
        assertThat(leader()).contains(node(3));
      }
    }
    assertThat(attempts).isBetween(3, 6);
  }

  @Test
  void electionCompletesIfPreferredReplicaDoesNotRespond() {
    cluster.reportInSync("t", 1, 1, 2, 3);
    for (int i = 0; i < 100 && cluster.fenceSentTo(3, id).orElse(0) < 2; i++) {
      cluster.advanceTime(50, 1, 2, 3);
    }

    cluster.respondToFence(1, id, 2, 1, 20);
    cluster.respondToFence(3, id, 2, 1, 20);
    cluster.advanceTime(350, 1, 2, 3);

    assertThat(leader()).contains(node(3));
    assertThat(cluster.partition("t", 1).epoch()).isEqualTo(2);
  }

  @Test
  void isrReportsIgnoreFormerLeadersAndUnknownReplicas() {
    cluster.step(
        new ControllerEvent.InSyncReported(node(2), id, 0, Set.of(node(1), node(2), node(3))));
    cluster.step(new ControllerEvent.InSyncReported(node(3), id, 1, Set.of(node(3), node(9))));
    cluster.advanceTime(100, 1, 2, 3);

    assertThat(cluster.partition("t", 1).inSync()).containsExactly(node(3));
  }

  @Test
  @Tag("slow")
  void leadersAreBalancedWithinTenSecondsOfRestart() {
    TestCluster many = TestCluster.of(3);
    many.create("m", 3_000, 3);
    SimulatedReplicas replicas = new SimulatedReplicas(many);
    many.disconnect(2);
    replicas.run(1_000, 1, 3);
    assertThat(replicas.leaders("m", 2)).isZero();

    many.register(2);
    replicas.run(9_000, 1, 2, 3);

    for (int broker = 1; broker <= 3; broker++) {
      assertThat(replicas.leaders("m", broker)).isEqualTo(1_000);
    }
  }
}

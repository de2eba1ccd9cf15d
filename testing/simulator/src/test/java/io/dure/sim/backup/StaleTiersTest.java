package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Replicas that lack records or metadata. The controller has no replica. */
class StaleTiersTest extends TierScenario {
  private final NodeId third = site.node(3);

  StaleTiersTest() {
    super(5);
  }

  private void electStaleReplica() {
    site.cluster.start(third);
    site.cluster.kill(leader);
    site.cluster.kill(follower);
    var partitions = Optional.of(List.of(new Command.PartitionRef("t", 0)));
    site.await(
        "an unclean election",
        () -> {
          site.admin.execute(new Command.ElectLeaders(true, partitions));
          site.cluster.runForMs(200);
          return site.admin.leader(id()).equals(Optional.of(third));
        });
  }

  private static boolean isMetadata(PeerMessage message) {
    return message instanceof PeerMessage.Replication it
        && it.partition().equals(PartitionId.METADATA);
  }

  @Test
  void uncleanElectionKeepsTheCommonRecordsAndNeverServesTheLostOnes() {
    site.create("t", TIERED, leader, follower, third);
    site.produce("t", "k=0", "k=1", "k=2");
    offload(2);
    site.cluster.stop(third);
    site.produce("t", "k=lost", "k=lost", "k=lost");
    offload(5);

    electStaleReplica();
    assertThat(values("t", 0)).containsExactly("0", "1", "2");
    site.produce("t", "k=3", "k=4", "k=5", "k=6");
    offload(6);

    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4", "5", "6");
  }

  @Test
  void followerThatLacksTheRangeDoesNotReportOutOfRange() {
    site.create("t", TIERED, leader, follower, third);
    site.produce("t", "k=0", "k=1", "k=2", "k=3");
    site.point();
    site.cluster.dropMessages(follower, StaleTiersTest::isMetadata);
    site.await("the deletion", () -> localStart(follower) == 3);
    assertThat(site.cluster.node(follower).image().backup().remoteOf(id()).end()).isLessThan(3);

    var request =
        new Partitions.ReadRequest(0, 100, -1, -1, Isolation.READ_UNCOMMITTED, Set.of(follower));
    var outcome = new SimClient.Pending<ReadOutcome>();
    partitionsOf(follower).read(id(), request, Runnable::run, outcome);
    site.await("the response", outcome::isDone);
    assertThat(((ReadOutcome.Rejected) outcome.get()).error())
        .isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
  }
}

package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.wire.WireError;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Replicas that lack metadata. The controller has no replica. */
class StaleTiersTest extends TierScenario {
  private final NodeId third = site.node(3);

  StaleTiersTest() {
    super(5);
  }

  private static boolean isMetadata(PeerMessage message) {
    return message instanceof PeerMessage.Replication it
        && it.partition().equals(PartitionId.METADATA);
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
        new Partitions.ReadRequest(
            0, 100, -1, -1, Isolation.READ_UNCOMMITTED, Set.of(follower), new ReadLane(), true);
    var outcome = new SimClient.Pending<ReadOutcome>();
    partitionsOf(follower).read(id(), request, Runnable::run, outcome);
    site.await("the response", outcome::isDone);
    assertThat(((ReadOutcome.Rejected) outcome.get()).error())
        .isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
  }
}

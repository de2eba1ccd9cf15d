package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the leader epochs that clients receive and send (KIP-320) after a leader change and before
 * the new leader has written a record. The expected responses match those of Apache Kafka.
 */
class ClientLeaderEpochTest {
  private static final Locate LATEST = new Locate.Latest(Isolation.READ_UNCOMMITTED);

  private final SimCluster cluster = new SimCluster(5, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition = PartitionId.METADATA;
  private NodeId leader = new NodeId(1);
  private NodeId follower = new NodeId(1);
  private int formerEpoch;
  private int epoch;

  @BeforeEach
  void electNewLeaderWithoutWrites() {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "a");
    NodeId former = client.leader(partition).orElseThrow();
    formerEpoch = epochKnownBy(former);
    cluster.kill(former);
    cluster.runUntil(
        "both remaining nodes see the new leader",
        10_000,
        () ->
            client.leader(partition).filter(node -> !node.equals(former)).isPresent()
                && cluster.alive().stream().allMatch(node -> epochKnownBy(node.id()) > formerEpoch)
                && locate(client.leader(partition).orElseThrow(), LATEST, -1)
                    instanceof LocateOutcome.Found);
    leader = client.leader(partition).orElseThrow();
    follower =
        cluster.voters().stream()
            .filter(node -> !node.equals(leader) && !node.equals(former))
            .findFirst()
            .orElseThrow();
    epoch = epochKnownBy(leader);
  }

  private int epochKnownBy(NodeId node) {
    return cluster.node(node).image().partition(partition).orElseThrow().epoch();
  }

  private LocateOutcome locate(NodeId node, Locate what, int leaderEpoch) {
    Pending<LocateOutcome> response = new Pending<>();
    cluster.node(node).partitions().locate(partition, what, leaderEpoch, Runnable::run, response);
    cluster.runUntil("the request completes", 3_000, response::isDone);
    return response.get();
  }

  private WireError rejection(NodeId node, int leaderEpoch) {
    return ((LocateOutcome.Rejected) locate(node, new Locate.Earliest(), leaderEpoch)).error();
  }

  @Test
  void latestOffsetHasLeaderEpochAndEarliestOffsetHasRecordEpoch() {
    assertThat(locate(leader, LATEST, epoch)).isEqualTo(new LocateOutcome.Found(1, -1, epoch));
    assertThat(locate(leader, new Locate.Earliest(), epoch))
        .isEqualTo(new LocateOutcome.Found(0, -1, formerEpoch));
  }

  @Test
  void fetchFromLatestOffsetReportsNoDivergence() {
    assertThat(locate(leader, new Locate.EndOfEpoch(epoch), epoch))
        .isEqualTo(new LocateOutcome.Found(1, -1, epoch));
    assertThat(
            client.read(
                leader,
                partition,
                new ReadRequest(1, 1 << 20, epoch, epoch, Isolation.READ_UNCOMMITTED)))
        .isInstanceOf(ReadOutcome.Found.class);
  }

  @Test
  void leaderAndFollowerRejectWrongEpochWithSameError() {
    assertThat(rejection(leader, formerEpoch)).isEqualTo(WireError.FENCED_LEADER_EPOCH);
    assertThat(rejection(leader, epoch + 1)).isEqualTo(WireError.UNKNOWN_LEADER_EPOCH);
    assertThat(rejection(follower, formerEpoch)).isEqualTo(WireError.FENCED_LEADER_EPOCH);
    assertThat(rejection(follower, epoch + 1)).isEqualTo(WireError.UNKNOWN_LEADER_EPOCH);
    assertThat(rejection(follower, epoch)).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
    assertThat(rejection(follower, -1)).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
  }
}

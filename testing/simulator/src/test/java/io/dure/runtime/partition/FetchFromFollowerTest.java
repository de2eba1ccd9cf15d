package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests consumers that fetch from a follower because it is closer to them than the leader
 * (KIP-392).
 */
class FetchFromFollowerTest {
  private final SimCluster cluster = new SimCluster(2, 3, 1);
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition = PartitionId.METADATA;
  private NodeId leader = new NodeId(1);
  private NodeId follower = new NodeId(1);

  @BeforeEach
  void twoRecordsOnThreeReplicas() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "a");
    client.produceUntilCommitted(partition, "b");
    leader = client.leader(partition).orElseThrow();
    follower =
        cluster.voters().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    cluster.runUntil(
        "all replicas are in sync and have the high watermark",
        10_000,
        () -> cluster.voters().stream().allMatch(this::isCaughtUp));
  }

  private boolean isCaughtUp(NodeId node) {
    var committed = new ArrayList<Long>();
    NodeProbe.each(
        cluster.node(node),
        replica -> {
          if (replica.partition().equals(partition)) {
            committed.add(replica.highWatermark());
          }
        });
    return committed.equals(List.of(2L))
        && cluster.node(node).image().partition(partition).orElseThrow().inSync().size() == 3;
  }

  private ReadOutcome read(NodeId from, long offset, int leaderEpoch, Set<NodeId> near) {
    return client.read(
        from,
        partition,
        new ReadRequest(
            offset,
            1 << 20,
            leaderEpoch,
            -1,
            Isolation.READ_UNCOMMITTED,
            near,
            new ReadLane(),
            true));
  }

  private void assertRedirectedToLeader(ReadOutcome outcome) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> {
              assertThat(rejected.error()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
              assertThat(rejected.where().orElseThrow().leader()).isEqualTo(leader);
            });
  }

  @Test
  void leaderReturnsNearbyFollowerAsPreferredReplica() {
    assertThat(read(leader, 0, -1, Set.of(follower)))
        .isInstanceOfSatisfying(
            ReadOutcome.PreferredReplica.class,
            it -> assertThat(it.follower()).isEqualTo(follower));
  }

  @Test
  void leaderServesNearbyClientsAndClientsWithoutRack() {
    assertThat(read(leader, 0, -1, Set.of(leader, follower))).isInstanceOf(ReadOutcome.Found.class);
    assertThat(read(leader, 0, -1, Set.of())).isInstanceOf(ReadOutcome.Found.class);
  }

  @Test
  void followerServesCommittedRecords() {
    assertThat(read(follower, 0, -1, Set.of(follower)))
        .isInstanceOfSatisfying(
            ReadOutcome.Found.class,
            found -> {
              assertThat(found.slice().end()).isEqualTo(2);
              assertThat(found.highWatermark()).isEqualTo(2);
            });
  }

  @Test
  void followerRedirectsDistantClientToLeader() {
    assertRedirectedToLeader(read(follower, 0, -1, Set.of()));
    assertRedirectedToLeader(read(follower, 0, -1, Set.of(leader)));
  }

  @Test
  void offsetBeyondFollowerLogIsRedirectedToLeader() {
    assertRedirectedToLeader(read(follower, 3, -1, Set.of(follower)));
    assertThat(read(leader, 3, -1, Set.of(follower)))
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.OFFSET_OUT_OF_RANGE));
  }

  private void isolateFollower() {
    cluster.voters().stream()
        .filter(node -> !node.equals(follower))
        .forEach(other -> cluster.disconnect(follower, other));
  }

  private boolean seesFollowerInSync(NodeId in) {
    return cluster.node(in).image().partition(partition).orElseThrow().inSync().contains(follower);
  }

  @Test
  void followerIsNotPreferredForOffsetsItLacks() {
    isolateFollower();
    client.produceUntilCommitted(partition, "c");

    assertThat(seesFollowerInSync(leader)).isTrue();
    assertThat(read(leader, 2, -1, Set.of(follower)))
        .isInstanceOf(ReadOutcome.PreferredReplica.class);
    assertThat(read(leader, 3, -1, Set.of(follower))).isInstanceOf(ReadOutcome.Found.class);
  }

  @Test
  void outOfSyncFollowerServesNoReadsUntilBackInSync() {
    isolateFollower();
    client.produceUntilCommitted(partition, "c");
    cluster.runUntil("the follower leaves the ISR", 60_000, () -> !seesFollowerInSync(leader));
    assertThat(read(leader, 0, -1, Set.of(follower))).isInstanceOf(ReadOutcome.Found.class);

    cluster.reconnectAll();
    cluster.runUntil(
        "the follower reconnects and sees that it is out of sync",
        10_000,
        () -> !seesFollowerInSync(follower) && cluster.node(follower).peers().reachable(leader));
    assertRedirectedToLeader(read(follower, 0, -1, Set.of(follower)));
    cluster.runUntil("the follower rejoins the ISR", 60_000, () -> seesFollowerInSync(follower));
    assertThat(read(follower, 0, -1, Set.of(follower))).isInstanceOf(ReadOutcome.Found.class);
  }

  @Test
  void isolatedFollowerServesNoReads() {
    isolateFollower();
    cluster.runForMs(5_000);

    assertRedirectedToLeader(read(follower, 0, -1, Set.of(follower)));
    assertRedirectedToLeader(read(follower, 0, -1, Set.of()));
    assertThat(cluster.node(follower).leaderForClients(partition).orElseThrow().leader())
        .isEqualTo(leader);
  }

  @Test
  void isolatedLeaderServesItsRecordsAndThenRejectsWithoutHint() {
    cluster.voters().stream()
        .filter(node -> !node.equals(leader))
        .forEach(other -> cluster.disconnect(leader, other));
    cluster.runForMs(5_000);

    assertThat(read(leader, 1, -1, Set.of())).isInstanceOf(ReadOutcome.Found.class);
    assertThat(read(leader, 2, -1, Set.of()))
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> {
              assertThat(rejected.error()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
              assertThat(rejected.where()).isEmpty();
            });
  }

  @Test
  void fetchAtEndOfFollowerWaitsForNextCommit() {
    var isWoken = new AtomicBoolean();
    cluster
        .node(follower)
        .partitions()
        .watch(partition, 2, Isolation.READ_UNCOMMITTED, Runnable::run, () -> isWoken.set(true));
    cluster.runForMs(1_000);
    assertThat(isWoken).isFalse();

    client.produceUntilCommitted(partition, "c");
    cluster.runUntil("the fetch is woken", 1_000, isWoken::get);
  }

  /** A consumer that has read further would interpret the response as log truncation and fail. */
  @Test
  void isolatedFollowerDoesNotReturnEpochEndOffset() {
    int epoch = cluster.node(leader).image().partition(partition).orElseThrow().epoch();
    isolateFollower();
    client.produceUntilCommitted(partition, "c");
    cluster.runForMs(5_000);

    var response = new SimClient.Pending<LocateOutcome>();
    cluster
        .node(follower)
        .partitions()
        .locate(partition, new Locate.EndOfEpoch(epoch), epoch, Runnable::run, response);
    client.awaitResponse(response);

    assertThat(response.get())
        .isInstanceOfSatisfying(
            LocateOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER));
  }

  @Test
  void followerRejectsFetchWithUnknownEpoch() {
    assertThat(read(follower, 0, 99, Set.of(follower)))
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.UNKNOWN_LEADER_EPOCH));
  }
}

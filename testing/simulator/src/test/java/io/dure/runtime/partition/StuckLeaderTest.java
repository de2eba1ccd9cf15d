package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.PartitionImage;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.Node;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests broken links between a leader and its followers while all of them can reach the controller.
 */
class StuckLeaderTest {
  private final SimCluster cluster = new SimCluster(41, 4, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  /**
   * Returns a partition that has a committed record and no replica on the controller's node. Its
   * leader is a voter, so the controller survives the loss of its followers.
   */
  private PartitionId partition() {
    client.awaitServing();
    NodeId controller = controller();
    for (int i = 0; i < 20; i++) {
      // Topics of equal sizes would repeat the same few assignments.
      if (i % 4 == 3) {
        client.createTopic("other" + i, 1, 1);
      }
      var partition = new PartitionId(client.createTopic("t" + i, 1, 3), 0);
      if (!image(partition).replicas().contains(controller)
          && client.controller().image().voters().contains(image(partition).firstReplica())) {
        client.produceUntilCommitted(partition, "first");
        cluster.runForMs(1_000);
        return partition;
      }
    }
    throw new AssertionError("every partition has a replica on the controller's node");
  }

  private NodeId controller() {
    Node node = client.controller();
    return cluster.alive().stream()
        .filter(each -> each.node() == node)
        .findFirst()
        .orElseThrow()
        .id();
  }

  private PartitionImage image(PartitionId partition) {
    return client.controller().image().partition(partition).orElseThrow();
  }

  private void disconnectFromFollowers(PartitionId partition, NodeId leader) {
    image(partition).replicas().stream()
        .filter(node -> !node.equals(leader))
        .forEach(node -> cluster.disconnect(leader, node));
  }

  private boolean isLedByAnother(PartitionId partition, NodeId than) {
    return client.leader(partition).filter(leader -> !leader.equals(than)).isPresent();
  }

  @Test
  @Tag("slow")
  void leaderThatReachesNoFollowerIsReplaced() {
    PartitionId partition = partition();
    NodeId stuck = client.leader(partition).orElseThrow();
    cluster.runForMs(5_000);
    disconnectFromFollowers(partition, stuck);
    client.send(stuck, partition, "unreplicated");

    assertThat(
            cluster.runUntil(
                "another replica leads", 6_000, () -> isLedByAnother(partition, stuck)))
        .isGreaterThan(2_500);
    NodeId next = client.leader(partition).orElseThrow();
    assertThat(client.produce(next, partition, "second"))
        .isInstanceOf(AppendOutcome.Committed.class);
    int epoch = image(partition).epoch();

    cluster.runForMs(60_000);
    assertThat(image(partition).epoch()).as("leadership is stable").isEqualTo(epoch);

    cluster.reconnectAll();
    cluster.runUntil(
        "the preferred replica leads again",
        30_000,
        () -> client.leader(partition).equals(Optional.of(image(partition).firstReplica())));
    assertThat(client.values(client.leader(partition).orElseThrow(), partition))
        .containsExactly("first", "second");
  }

  @Test
  void stuckLeaderIsReplacedWithoutWrites() {
    PartitionId partition = partition();
    NodeId stuck = client.leader(partition).orElseThrow();
    disconnectFromFollowers(partition, stuck);

    cluster.runUntil("another replica leads", 6_000, () -> isLedByAnother(partition, stuck));
  }

  @Test
  @Tag("slow")
  void electionsBackOffWhenNoReplicaCanCommit() {
    PartitionId partition = partition();
    List<NodeId> replicas = image(partition).replicas();
    replicas.forEach(one -> replicas.forEach(other -> disconnect(one, other)));
    int epoch = image(partition).epoch();

    cluster.runForMs(30_000);
    assertThat(image(partition).epoch() - epoch).isBetween(1, 4);
    cluster.runForMs(120_000);
    assertThat(image(partition).epoch() - epoch).isBetween(2, 7);

    cluster.reconnectAll();
    cluster.runForMs(5_000);
    client.produceUntilCommitted(partition, "second");
  }

  private void disconnect(NodeId one, NodeId other) {
    if (!one.equals(other)) {
      cluster.disconnect(one, other);
    }
  }

  /**
   * An election would need a response from one of the followers and would leave consumers without a
   * leader until then.
   */
  @Test
  void leaderWithFrozenOrDeadFollowersIsRetained() {
    PartitionId partition = partition();
    NodeId leader = client.leader(partition).orElseThrow();
    List<NodeId> others =
        image(partition).replicas().stream().filter(node -> !node.equals(leader)).toList();
    int epoch = image(partition).epoch();
    cluster.sim(others.getFirst()).freeze();
    cluster.kill(others.getLast());

    for (int second = 0; second < 20; second++) {
      cluster.runForMs(1_000);
      assertThat(client.read(leader, partition, 0)).isInstanceOf(ReadOutcome.Found.class);
    }
    assertThat(image(partition).epoch()).isEqualTo(epoch);
  }

  @Test
  void leaderWaitsLongerForFollowersActiveOnOtherPartitions() {
    client.awaitServing();
    TopicId topic = client.createTopic("busy", 8, 4);
    var slow = new PartitionId(topic, 0);
    NodeId leader = client.awaitLeader(slow);
    PartitionId other =
        IntStream.range(1, 8)
            .mapToObj(index -> new PartitionId(topic, index))
            .filter(each -> client.awaitLeader(each).equals(leader))
            .findFirst()
            .orElseThrow();
    int epoch = image(slow).epoch();
    cluster.dropMessages(
        message -> message instanceof PeerMessage.Replication(var id, var _) && id.equals(slow));
    client.send(leader, slow, "waits");

    long sinceMs = cluster.scheduler().nowMs();
    for (int second = 0; second < 60 && image(slow).epoch() == epoch; second++) {
      client.produceUntilCommitted(other, "progress");
      cluster.runForMs(1_000);
    }

    assertThat(cluster.scheduler().nowMs() - sinceMs).isBetween(30_000L, 40_000L);
  }

  @Test
  void firstWriteAfterIdlePeriodGetsFullTimeout() {
    PartitionId partition = partition();
    NodeId leader = client.awaitLeader(partition);
    cluster.runForMs(45_000);
    var begins = new ArrayList<PeerMessage>();
    cluster.dropMessages(message ->
        switch (message) {
          case PeerMessage.Replication(var _, ReplicaMessage.Begin _) -> begins.add(message);
          case PeerMessage.Replication(var id, ReplicaMessage.FollowerAck _) ->
              id.equals(partition);
          default -> false;
        });

    client.send(leader, partition, "second");

    assertThat(cluster.runUntil("the leader resends Begin", 2_000, () -> !begins.isEmpty()))
        .isGreaterThan(ReplicaSettings.DEFAULT.recordsTimeoutMs() - 50);
  }

  @Test
  void leaderOfUnopenedEpochIsReplacedAfterItsProducerHasTimedOut() {
    PartitionId partition = partition();
    NodeId former = client.awaitLeader(partition);
    cluster.kill(former);
    cluster.dropMessages(message ->
        message instanceof PeerMessage.Replication(var id, ReplicaMessage.FollowerAck _)
            && id.equals(partition));
    cluster.runUntil(
        "another replica is elected",
        10_000,
        () -> image(partition).leader().filter(node -> !node.equals(former)).isPresent());
    cluster.runForMs(500);
    PartitionImage elected = image(partition);

    client.awaitResponse(
        client.send(elected.leader().orElseThrow(), partition, SimClient.batch("a"), 500));

    cluster.runUntil("a new epoch", 10_000, () -> image(partition).epoch() > elected.epoch());
  }
}

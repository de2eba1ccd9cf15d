package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.log.format.BatchBuilder;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests a partition that has permanently lost a majority of its replicas. It stays offline until an
 * operator requests an unclean election.
 */
class UnsafeRecoveryTest {
  private final SimCluster cluster = new SimCluster(31, 5, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  private WireError recover(String topic) {
    var response = new Pending<Optional<CommandResult>>();
    client
        .controller()
        .command(
            new Command.ElectLeaders(
                true, Optional.of(List.of(new Command.PartitionRef(topic, 0)))),
            Runnable::run,
            response);
    client.awaitResponse(response);
    return ((CommandResult.PartitionsDecided) response.get().orElseThrow())
        .partitions()
        .getFirst()
        .result()
        .error();
  }

  @Test
  void survivorLeadsAfterUncleanElectionAndReturningReplicasFollow() {
    client.awaitServing();
    PartitionId partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "before");
    cluster.runForMs(1_000);
    List<NodeId> replicas =
        client.controller().image().partition(partition).orElseThrow().replicas();
    NodeId left = replicas.getLast();
    List<NodeId> lost = replicas.subList(0, 2);

    lost.forEach(cluster::powerOff);
    cluster.runForMs(10_000);
    assertThat(client.leader(partition)).as("the partition stays offline").isEmpty();

    cluster.runUntil(
        "the unclean election is accepted",
        5_000,
        () -> recover("t") != WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    cluster.runUntil("a leader is elected", 5_000, () -> client.leader(partition).isPresent());
    assertThat(client.leader(partition)).contains(left);
    assertThat(client.produce(left, partition, "alone"))
        .isInstanceOf(AppendOutcome.Committed.class);
    assertThat(client.values(left, partition)).containsExactly("before", "alone");

    lost.forEach(cluster::start);
    cluster.runForMs(5_000);
    client.produceUntilCommitted(partition, "after");
    NodeId leader = client.leader(partition).orElseThrow();
    assertThat(client.values(leader, partition)).containsExactly("before", "alone", "after");
  }

  /** The broker is alive, but the failed replica will never report its log end offset. */
  @Test
  void uncleanElectionDoesNotWaitForFailedReplica() {
    client.awaitServing();
    PartitionId partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "before");
    cluster.runForMs(1_000);
    NodeId leader = client.leader(partition).orElseThrow();
    List<NodeId> followers =
        client.controller().image().partition(partition).orElseThrow().replicas().stream()
            .filter(node -> !node.equals(leader))
            .toList();
    NodeId failing = followers.getFirst();
    NodeId left = followers.getLast();
    cluster.disk(failing).failWrites("t-0/");
    client.produceUntilCommitted(partition, "without it");
    cluster.runForMs(1_000);

    cluster.powerOff(leader);
    cluster.runForMs(10_000);
    assertThat(client.leader(partition)).as("one replica of three is not a quorum").isEmpty();

    assertThat(recover("t")).isEqualTo(WireError.NONE);
    cluster.runUntil("a leader is elected", 5_000, () -> client.leader(partition).isPresent());
    assertThat(client.leader(partition)).contains(left);
    assertThat(cluster.sim(failing).isDead()).isFalse();
    client.produceUntilCommitted(partition, "alone");
    assertThat(client.values(left, partition)).containsExactly("before", "without it", "alone");
  }

  /** Batches are never split, so the files may contain deleted records. */
  @Test
  void replicaReportsLogStartOffsetVisibleToConsumers() {
    client.awaitServing();
    PartitionId partition = new PartitionId(client.createTopic("t", 1, 1), 0);
    cluster.runUntil("a leader is elected", 5_000, () -> client.leader(partition).isPresent());
    NodeId leader = client.leader(partition).orElseThrow();
    var three = new BatchBuilder();
    for (int i = 0; i < 3; i++) {
      three.add(Optional.empty(), Optional.of(new byte[] {1}), 1_700_000_000_000L);
    }
    client.awaitResponse(client.send(leader, partition, three.build(), 5_000));
    Partitions partitions = cluster.node(leader).partitions();
    var deleted = new Pending<DeleteOutcome>();
    long untilMs = cluster.scheduler().nowMs() + 5_000;
    partitions.deleteRecords(partition, 2, untilMs, Runnable::run, deleted);
    client.awaitResponse(deleted);
    assertThat(deleted.get()).isEqualTo(new DeleteOutcome.Deleted(2));

    var holding = new Pending<Optional<Partitions.LogSummary>>();
    partitions.describeLog(partition, Runnable::run, holding);
    client.awaitResponse(holding);
    assertThat(holding.get().orElseThrow().start()).isEqualTo(2);
    assertThat(holding.get().orElseThrow().end()).isEqualTo(3);
  }

  @Test
  void logStartOffsetOfLostRecordsDoesNotDeleteNewRecords() {
    client.awaitServing();
    PartitionId partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "before");
    cluster.runForMs(1_000);
    List<NodeId> replicas =
        client.controller().image().partition(partition).orElseThrow().replicas();
    NodeId left = replicas.getLast();
    List<NodeId> lost = replicas.subList(0, 2);
    cluster.voters().forEach(node -> cluster.disconnect(left, node));
    for (int i = 0; i < 6; i++) {
      client.produceUntilCommitted(partition, "lost" + i);
    }
    var deleted = new Pending<DeleteOutcome>();
    cluster
        .node(client.leader(partition).orElseThrow())
        .partitions()
        .deleteRecords(partition, 6, cluster.scheduler().nowMs() + 30_000, Runnable::run, deleted);
    cluster.runUntil("the records are deleted", 40_000, deleted::isDone);
    assertThat(deleted.get()).isEqualTo(new DeleteOutcome.Deleted(6));
    NodeId leader = client.leader(partition).orElseThrow();
    cluster.powerOff(leader);
    cluster.start(leader);
    client.produceUntilCommitted(partition, "lost too");
    assertThat(client.controller().image().partition(partition).orElseThrow().logStart())
        .as("an election recorded the log start offset")
        .isEqualTo(6);

    lost.forEach(cluster::powerOff);
    cluster.reconnectAll();
    cluster.runForMs(10_000);
    cluster.runUntil(
        "the unclean election is accepted",
        5_000,
        () -> recover("t") != WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    cluster.runUntil("a leader is elected", 5_000, () -> client.leader(partition).isPresent());
    for (int i = 0; i < 8; i++) {
      client.produceUntilCommitted(partition, "new" + i);
    }
    cluster.runForMs(2_000);

    assertThat(client.read(left, partition, 0))
        .as("the only surviving record is deleted, and all new records are retained")
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> {
              assertThat(rejected.logStart()).isEqualTo(1);
              assertThat(rejected.highWatermark()).isEqualTo(9);
            });
  }
}

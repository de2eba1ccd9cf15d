package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/**
 * Tests, on complete nodes, the batches of an idempotent producer that do not continue its
 * sequence, such as retries that are older than its last five batches.
 */
class OldRetryTest {
  private final SimCluster cluster = new SimCluster(5, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition;

  OldRetryTest() {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
  }

  private Pending<AppendOutcome> send(NodeId leader, int sequence) {
    ByteBuffer batch =
        MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                7,
                (short) 0,
                sequence,
                new SimpleRecord(1_700_000_000_000L, new byte[1]))
            .buffer();
    return client.send(leader, partition, batch, 5_000);
  }

  private AppendOutcome produce(int sequence) {
    return produce(client.awaitLeader(partition), sequence);
  }

  private AppendOutcome produce(NodeId broker, int sequence) {
    Pending<AppendOutcome> response = send(broker, sequence);
    client.awaitResponse(response);
    return response.get();
  }

  private void commit(int from, int end) {
    for (int sequence = from; sequence < end; sequence++) {
      assertThat(produce(sequence)).isInstanceOf(AppendOutcome.Committed.class);
    }
  }

  private static void assertError(AppendOutcome outcome, WireError error) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(error));
  }

  @Test
  void oldRetryIsDuplicateAfterFailoverAndRestart() {
    commit(0, 10);
    NodeId former = client.awaitLeader(partition);
    cluster.kill(former);
    assertError(produce(1), WireError.DUPLICATE_SEQUENCE_NUMBER);

    cluster.start(former);
    cluster.runForMs(2_000);
    cluster.voters().forEach(cluster::kill);
    cluster.startAll();
    client.awaitServing();
    cluster.runUntil("a leader is elected", 60_000, () -> client.leader(partition).isPresent());

    assertError(produce(0), WireError.DUPLICATE_SEQUENCE_NUMBER);
    assertThat(client.values(client.awaitLeader(partition), partition)).hasSize(10);
  }

  @Test
  void replicaThatNeverHadTheDeletedRecordsRecognizesTheirRetry() {
    NodeId leader = client.awaitLeader(partition);
    NodeId late =
        cluster.voters().stream().filter(it -> !it.equals(leader)).findFirst().orElseThrow();
    cluster.kill(late);
    cluster.runForMs(3_000);
    commit(0, 10);
    var deleted = new Pending<DeleteOutcome>();
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .node(leader)
        .partitions()
        .deleteRecords(partition, 10, deadlineMs, Runnable::run, deleted);
    client.awaitResponse(deleted);
    cluster.runForMs(1_000);
    cluster.start(late);
    client.awaitServing();
    var move = new Command.Reassignment("t", 0, Optional.of(List.of(late)));
    client.execute(new Command.AlterReassignments(List.of(move), true));
    cluster.runUntil("it leads", 60_000, () -> client.leader(partition).equals(Optional.of(late)));
    cluster.runForMs(1_000);

    assertError(produce(1), WireError.DUPLICATE_SEQUENCE_NUMBER);
  }

  @Test
  void batchBeforeFirstSequenceInLogIsNotDuplicate() {
    assertError(produce(3), WireError.NOT_ENOUGH_REPLICAS); // a new leader waits for a retry
    commit(3, 13);

    assertError(produce(2), WireError.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertError(produce(3), WireError.DUPLICATE_SEQUENCE_NUMBER);
  }

  /** KAFKA-15591: the first batch reached a broker that did not lead the partition yet. */
  @Test
  void secondBatchDoesNotOvertakeTheFirstAtANewLeader() {
    assertError(produce(1), WireError.NOT_ENOUGH_REPLICAS);
    commit(0, 2);
  }

  @Test
  void secondBatchDoesNotOvertakeTheFirstAfterFailover() {
    client.produceUntilCommitted(partition, "of another producer");
    cluster.runForMs(60_000);
    cluster.kill(client.awaitLeader(partition));
    assertError(produce(1), WireError.NOT_ENOUGH_REPLICAS);
    commit(0, 2);
  }

  @Test
  void secondBatchDoesNotOvertakeOneThatAnEstablishedLeaderHasRejected() {
    partition =
        new PartitionId(
            client.createTopic("pair", 1, 2, Map.of("min.insync.replicas", Optional.of("2"))), 0);
    cluster.runForMs(60_000);
    NodeId leader = client.awaitLeader(partition);
    List<NodeId> replicas =
        cluster.node(leader).image().partition(partition).orElseThrow().members();
    NodeId follower = replicas.stream().filter(it -> !it.equals(leader)).findFirst().orElseThrow();
    cluster.sim(follower).freeze();
    cluster.runForMs(1_500);
    Pending<AppendOutcome> first = send(leader, 0);
    client.awaitResponse(first);
    assertError(first.get(), WireError.NOT_ENOUGH_REPLICAS);
    cluster.sim(follower).thaw();
    cluster.runForMs(500);

    assertError(produce(1), WireError.NOT_ENOUGH_REPLICAS);
    commit(0, 2);
  }

  /** A client that ignores leader epochs can return to it, and would give up or write again. */
  @Test
  void deposedLeaderDoesNotReportAGapThatItsSuccessorHasFilled() {
    commit(0, 1);
    NodeId former = client.awaitLeader(partition);
    List<NodeId> others = cluster.voters().stream().filter(it -> !it.equals(former)).toList();
    others.forEach(it -> cluster.disconnect(former, it));
    cluster.runForMs(3_000);
    for (int sequence = 1; sequence < 3; sequence++) {
      int next = sequence;
      assertThat(others).anyMatch(it -> produce(it, next) instanceof AppendOutcome.Committed);
    }

    cluster.dropMessages(
        former,
        it -> !(it instanceof PeerMessage.Heartbeat || it instanceof PeerMessage.BrokerResponse));
    cluster.reconnectAll();
    cluster.runForMs(300);

    assertError(produce(former, 2), WireError.NOT_ENOUGH_REPLICAS);
  }

  @Test
  void establishedLeaderAcceptsAnyFirstSequenceImmediately() {
    cluster.runForMs(60_000);
    commit(40, 42);
  }

  @Test
  void duplicateIsReportedOnlyWhenOriginalIsCommitted() {
    NodeId leader = client.awaitLeader(partition);
    List<NodeId> followers =
        cluster.voters().stream().filter(node -> !node.equals(leader)).toList();
    followers.forEach(node -> cluster.sim(node).freeze());
    for (int sequence = 0; sequence < 10; sequence++) {
      send(leader, sequence);
    }

    Pending<AppendOutcome> retry = send(leader, 0);
    cluster.runForMs(100);
    assertThat(retry.isDone()).isFalse();

    followers.forEach(node -> cluster.sim(node).thaw());
    client.awaitResponse(retry);
    assertError(retry.get(), WireError.DUPLICATE_SEQUENCE_NUMBER);
  }
}

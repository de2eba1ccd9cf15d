package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.wire.WireError;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests offset lookups during leader changes. A new leader whose epoch is not open yet does not
 * know what is committed and must not report an empty result. Deleted records must not be reported
 * as truncated.
 */
class OffsetLookupFailoverTest {
  private static final long TIME_MS = 1_000;

  private final SimCluster cluster = new SimCluster(3, 3, 1);
  private final SimClient client = new SimClient(cluster);

  @Test
  void timestampLookupFindsCommittedRecordOrReturnsRetriableError() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    for (int round = 0; round < 10; round++) {
      var partition = new PartitionId(client.createTopic("t" + round, 1, 3), 0);
      client.awaitLeader(partition);
      NodeId leader = client.leader(partition).orElseThrow();
      commitOneRecord(leader, partition);

      cluster.kill(leader);
      List<Pending<LocateOutcome>> responses = new ArrayList<>();
      for (int ms = 0; ms < 2_000 && !anyFound(responses); ms++) {
        for (SimNode node : cluster.alive()) {
          responses.add(
              locate(node.id(), partition, new Locate.AtTime(TIME_MS, Isolation.READ_UNCOMMITTED)));
          responses.add(
              locate(node.id(), partition, new Locate.MaxTimestamp(Isolation.READ_UNCOMMITTED)));
        }
        cluster.runForMs(1);
      }

      assertThat(anyFound(responses)).isTrue();
      assertThat(responses)
          .filteredOn(Pending::isDone)
          .extracting(Pending::get)
          .filteredOn(LocateOutcome.Found.class::isInstance)
          .allSatisfy(found -> assertThat(((LocateOutcome.Found) found).offset()).isZero());
      cluster.start(leader);
      client.awaitServing();
    }
  }

  @Test
  void endOffsetOfNewTopicIsAvailableImmediately() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    List<Pending<LocateOutcome>> responses = new ArrayList<>();
    for (int round = 0; round < 5; round++) {
      var topic = new TopicId(new UUID(round, 7));
      client
          .controller()
          .command(
              new Command.CreateTopics(
                  List.of(new Command.NewTopic(topic, "t" + round, 1, 3, List.of(), Map.of())),
                  false),
              Runnable::run,
              _ -> {});
      var partition = new PartitionId(topic, 0);
      for (int ms = 0; ms < 200; ms++) {
        for (SimNode node : cluster.alive()) {
          responses.add(
              locate(node.id(), partition, new Locate.Latest(Isolation.READ_UNCOMMITTED)));
        }
        cluster.runForMs(1);
      }
    }

    assertThat(anyFound(responses)).isTrue();
    assertThat(responses)
        .extracting(Pending::get)
        .doesNotContain(new LocateOutcome.Rejected(WireError.OFFSET_NOT_AVAILABLE));
  }

  @Test
  void deletedRecordsAreNotReportedAsTruncation() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("emptied", 1, 3), 0);
    client.awaitLeader(partition);
    NodeId former = client.leader(partition).orElseThrow();
    commitOneRecord(former, partition);
    int readIn = epochOf(former, partition);
    deleteAll(former, partition);
    cluster.kill(former);

    cluster.runUntil(
        "another replica leads",
        10_000,
        () -> client.leader(partition).filter(node -> !node.equals(former)).isPresent());
    NodeId leader = client.leader(partition).orElseThrow();
    cluster.runUntil("the new leader's epoch is open", 10_000, () -> endKnown(leader, partition));
    Pending<LocateOutcome> end = locate(leader, partition, new Locate.EndOfEpoch(readIn));
    cluster.runUntil("the request completes", 1_000, end::isDone);

    assertThat(end.get()).isEqualTo(new LocateOutcome.Found(1, -1, readIn));
  }

  /**
   * The lookups are processed before the leader change, because they were queued on different
   * sockets.
   */
  @Test
  void leaderReplacedWhileFrozenDoesNotReturnStaleEndOffset() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.awaitLeader(partition);
    NodeId frozen = client.leader(partition).orElseThrow();
    commitOneRecord(frozen, partition);
    cluster.runForMs(1_000);

    cluster.sim(frozen).freeze();
    List<Pending<LocateOutcome>> responses =
        List.of(
            locate(frozen, partition, new Locate.Latest(Isolation.READ_UNCOMMITTED)),
            locate(frozen, partition, new Locate.MaxTimestamp(Isolation.READ_COMMITTED)),
            locate(frozen, partition, new Locate.AtTime(TIME_MS + 1, Isolation.READ_UNCOMMITTED)));
    Pending<LocateOutcome> first = locate(frozen, partition, new Locate.Earliest());
    cluster.runForMs(5_000);
    cluster.sim(frozen).thaw();
    cluster.runUntil(
        "the requests complete", 3_000, () -> responses.stream().allMatch(Pending::isDone));

    assertThat(responses)
        .extracting(Pending::get)
        .allSatisfy(response -> assertThat(response).isInstanceOf(LocateOutcome.Rejected.class));
    assertThat(first.get()).isInstanceOf(LocateOutcome.Found.class);
  }

  @Test
  void isolatedLeaderDoesNotReturnEndOffset() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.awaitLeader(partition);
    NodeId leader = client.leader(partition).orElseThrow();
    commitOneRecord(leader, partition);

    cluster.voters().stream()
        .filter(node -> !node.equals(leader))
        .forEach(node -> cluster.disconnect(leader, node));

    // At first the node may still consider itself the leader; later it detects that it is in a
    // minority.
    for (int i = 0; i < 50; i++) {
      assertThat(endKnown(leader, partition)).isFalse();
      cluster.runForMs(100);
    }
  }

  @Test
  void brieflyFrozenLeaderReturnsEndOffsetImmediately() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.awaitLeader(partition);
    NodeId leader = client.leader(partition).orElseThrow();
    cluster.runForMs(1_000);

    cluster.sim(leader).freeze();
    cluster.runForMs(450);
    cluster.sim(leader).thaw();

    assertThat(endKnown(leader, partition)).isTrue();
  }

  private int epochOf(NodeId leader, PartitionId partition) {
    Pending<LocateOutcome> first = locate(leader, partition, new Locate.Earliest());
    cluster.runUntil("the request completes", 1_000, first::isDone);
    return ((LocateOutcome.Found) first.get()).epoch();
  }

  private boolean endKnown(NodeId leader, PartitionId partition) {
    Pending<LocateOutcome> end =
        locate(leader, partition, new Locate.Latest(Isolation.READ_UNCOMMITTED));
    cluster.runUntil("the request completes", 3_000, end::isDone);
    return end.get() instanceof LocateOutcome.Found;
  }

  private void deleteAll(NodeId leader, PartitionId partition) {
    Pending<DeleteOutcome> deleted = new Pending<>();
    cluster
        .node(leader)
        .partitions()
        .deleteRecords(partition, 1, cluster.scheduler().nowMs() + 5_000, Runnable::run, deleted);
    cluster.runUntil("the records are deleted", 6_000, deleted::isDone);
    assertThat(deleted.get()).isEqualTo(new DeleteOutcome.Deleted(1));
  }

  private static boolean anyFound(List<Pending<LocateOutcome>> responses) {
    return responses.stream().anyMatch(a -> a.isDone() && a.get() instanceof LocateOutcome.Found);
  }

  private Pending<LocateOutcome> locate(NodeId node, PartitionId partition, Locate what) {
    Pending<LocateOutcome> response = new Pending<>();
    cluster.node(node).partitions().locate(partition, what, -1, Runnable::run, response);
    return response;
  }

  private void commitOneRecord(NodeId leader, PartitionId partition) {
    var batch =
        new BatchBuilder()
            .add(Optional.empty(), Optional.of("v".getBytes(StandardCharsets.UTF_8)), TIME_MS)
            .build();
    Pending<AppendOutcome> response = new Pending<>();
    cluster
        .node(leader)
        .partitions()
        .append(partition, batch, -1, cluster.scheduler().nowMs() + 5_000, Runnable::run, response);
    cluster.runUntil("the record is committed", 6_000, response::isDone);
    assertThat(response.get()).isInstanceOf(AppendOutcome.Committed.class);
  }
}

package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Failure;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a disk failure takes only the affected replica offline, while its node and all other
 * replicas continue.
 */
class FailedReplicaTest {
  private final SimCluster cluster = new SimCluster(21, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private final List<String> committed = new ArrayList<>();

  private PartitionId topic(String name) {
    client.awaitServing();
    return new PartitionId(client.createTopic(name, 1, 3), 0);
  }

  private void commit(PartitionId partition, String value) {
    client.produceUntilCommitted(partition, value);
    committed.add(value);
  }

  private List<Failure> failures(NodeId node) {
    var response = new Pending<List<Failure>>();
    cluster.node(node).partitions().failures(Runnable::run, response);
    client.awaitResponse(response);
    return response.get();
  }

  private NodeId leader(PartitionId partition) {
    cluster.runUntil("a leader is elected", 5_000, () -> client.leader(partition).isPresent());
    return client.leader(partition).orElseThrow();
  }

  @Test
  void leaderWithFailedFlushIsReplacedAndNodeKeepsRunning() {
    PartitionId partition = topic("t");
    PartitionId other = new PartitionId(client.createTopic("u", 1, 3), 0);
    commit(partition, "before");
    client.produceUntilCommitted(other, "before");
    cluster.runForMs(1_000);
    NodeId failing = leader(partition);

    cluster.disk(failing).failFlushAfter(0);
    client.send(failing, partition, "may be lost or not");
    cluster.runUntil("the failure is detected", 2_000, () -> !failures(failing).isEmpty());

    cluster.runUntil(
        "another replica leads",
        5_000,
        () -> client.leader(partition).filter(node -> !node.equals(failing)).isPresent());
    commit(partition, "after");
    client.produceUntilCommitted(other, "after");
    assertThat(cluster.sim(failing).isDead()).isFalse();
    assertThat(failures(failing))
        .singleElement()
        .satisfies(failure -> {
          assertThat(failure.partition()).isEqualTo(partition);
          assertThat(failure.directory()).isEqualTo("t-0");
          assertThat(failure.reason()).contains("flush");
        });
    assertThat(client.values(leader(partition), partition)).containsAll(committed);
  }

  @Test
  void failedFollowerDoesNotBlockCommitsAndCatchesUpAfterRestart() {
    PartitionId partition = topic("t");
    commit(partition, "before");
    cluster.runForMs(1_000);
    NodeId leader = leader(partition);
    NodeId failing =
        cluster.voters().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();

    cluster.disk(failing).failFlushAfter(0);
    for (int i = 0; i < 20; i++) {
      commit(partition, "v" + i);
    }
    cluster.runUntil("the failure is detected", 2_000, () -> !failures(failing).isEmpty());
    commit(partition, "without it");
    assertThat(leader(partition)).isEqualTo(leader);

    // The node also loses power, so the data that the failed flush left only in memory is lost.
    cluster.powerOff(failing);
    cluster.start(failing);
    cluster.runForMs(5_000);
    assertThat(failures(failing)).isEmpty();
    NodeId third =
        cluster.voters().stream()
            .filter(node -> !node.equals(leader) && !node.equals(failing))
            .findFirst()
            .orElseThrow();
    cluster.kill(third);
    commit(partition, "with it");
    assertThat(client.values(leader(partition), partition)).containsExactlyElementsOf(committed);
  }

  @Test
  void diskFailureDuringAppendReturnsRetriableError() {
    PartitionId partition = topic("t");
    commit(partition, "before");
    cluster.runForMs(1_000);
    NodeId failing = leader(partition);

    cluster.disk(failing).failWrites("t-0/");
    AppendOutcome outcome = client.produce(failing, partition, "refused");

    assertThat(outcome)
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.KAFKA_STORAGE_ERROR));
    commit(partition, "by the others");
    assertThat(cluster.sim(failing).isDead()).isFalse();
    assertThat(client.values(leader(partition), partition)).containsExactlyElementsOf(committed);
  }

  @Test
  void replicaThatFailsToOpenDoesNotAffectOtherReplicas() {
    PartitionId partition = topic("t");
    PartitionId other = new PartitionId(client.createTopic("u", 1, 3), 0);
    commit(partition, "before");
    client.produceUntilCommitted(other, "before");
    cluster.runForMs(1_000);
    NodeId failing = leader(partition);
    cluster.kill(failing);

    cluster.disk(failing).failWrites("t-0/");
    cluster.start(failing);
    cluster.runForMs(3_000);

    assertThat(failures(failing)).extracting(Failure::directory).containsExactly("t-0");
    commit(partition, "after");
    client.produceUntilCommitted(other, "after");
    assertThat(client.values(leader(partition), partition)).containsExactlyElementsOf(committed);
  }

  @Test
  @Tag("slow")
  void unreadableSegmentDuringCompactionFailsOnlyThatReplica() {
    client.awaitServing();
    PartitionId partition =
        new PartitionId(
            client.createTopic(
                "t",
                1,
                3,
                Map.of(
                    "cleanup.policy",
                    Optional.of("compact"),
                    "internal.segment.bytes",
                    Optional.of("200"),
                    "min.cleanable.dirty.ratio",
                    Optional.of("0"),
                    "max.compaction.lag.ms",
                    Optional.of("600000"),
                    "min.compaction.lag.ms",
                    Optional.of("60000"))),
            0);
    PartitionId other = new PartitionId(client.createTopic("u", 1, 3), 0);
    for (int i = 0; i < 5; i++) {
      commit(partition, "v" + i + "-".repeat(100));
    }
    NodeId failing = leader(partition);
    cluster.kill(failing);
    cluster.start(failing);
    cluster.runForMs(3_000);

    cluster.disk(failing).failWrites("t-0/00000000000000000000");
    cluster.runForMs(90_000);

    assertThat(cluster.sim(failing).isDead()).isFalse();
    assertThat(failures(failing)).extracting(Failure::directory).containsExactly("t-0");
    client.produceUntilCommitted(other, "after");
    commit(partition, "after");
  }

  @Test
  @Tag("slow")
  void replicaCorruptAtTruncationPointReplicatesLogAgain() {
    assertCorruptLogIsReplicatedAgain(1);
  }

  @Test
  void truncationPointMayBeInASegmentBelowTheRecoveryPoint() {
    assertCorruptLogIsReplicatedAgain(12);
  }

  @Test
  void incompleteReplicaOfADeletedTopicIsNotAFailure() {
    PartitionId partition = topic("t");
    commit(partition, "before");
    cluster.runForMs(3_000);
    List<NodeId> lost = cluster.voters().subList(0, 2);
    cluster.voters().forEach(cluster::stop);
    lost.forEach(node -> cluster.disk(node).delete("t-0"));
    cluster.startAll();
    client.awaitServing();
    cluster.runForMs(3_000);
    assertThat(failures(lost.getFirst())).hasSize(1);

    client.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(partition.topic()))));
    cluster.runForMs(3_000);

    assertThat(failures(lost.getFirst())).isEmpty();
  }

  private void assertCorruptLogIsReplicatedAgain(int uncommitted) {
    String segment = "t-0/00000000000000000000.log";
    client.awaitServing();
    var settings = Map.of("internal.segment.bytes", Optional.of("300"));
    var partition = new PartitionId(client.createTopic("t", 1, 3, settings), 0);
    commit(partition, "before");
    cluster.runForMs(1_000);
    NodeId former = leader(partition);
    cluster.voters().stream()
        .filter(node -> !node.equals(former))
        .forEach(node -> cluster.disconnect(former, node));
    for (int i = 0; i < uncommitted; i++) {
      client.send(former, partition, "uncommitted");
      cluster.runForMs(5);
    }
    cluster.runUntil(
        "another replica leads",
        20_000,
        () ->
            cluster.voters().stream()
                .anyMatch(node -> !node.equals(former) && leads(node, partition)));
    // A restart discards the positions of the appends, so the truncation must find its own. After
    // a kill, recovery would scan the log and find the corruption first.
    cluster.stop(former);
    cluster.start(former);
    commit(partition, "after");
    cluster.disk(former).flipBit(segment, 26, 1); // the first batch now claims offsets 0 to 2

    cluster.reconnectAll();

    cluster.runUntil("the preferred replica leads again", 60_000, () -> leads(former, partition));
    assertThat(failures(former)).isEmpty();
    assertThat(client.values(former, partition)).isEqualTo(committed);
  }

  private boolean leads(NodeId node, PartitionId partition) {
    return client.leader(partition).equals(Optional.of(node));
  }
}

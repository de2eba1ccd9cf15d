package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Failure;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests a process that temporarily cannot open or extend a log because it has too many open files.
 * The disk is healthy, so the replica must recover without a restart of its node.
 */
class OutOfFilesReplicaTest {
  private final SimCluster cluster =
      new SimCluster(22, 3, 1)
          .withTuning(settings ->
              Modified.of(settings).with(NodeSettings::started, "log.segment.bytes", "4000").get())
          .startAll();
  private final SimClient client = new SimClient(cluster);

  private List<Failure> failures(NodeId node) {
    var response = new Pending<List<Failure>>();
    cluster.node(node).partitions().failures(Runnable::run, response);
    client.awaitResponse(response);
    return response.get();
  }

  private boolean hasReplicatedUpTo(NodeId node, PartitionId partition, long end) {
    var response = new Pending<Optional<Partitions.LogSummary>>();
    cluster.node(node).partitions().describeLog(partition, Runnable::run, response);
    client.awaitResponse(response);
    return response.get().filter(holding -> holding.end() >= end).isPresent();
  }

  private NodeId followerOf(PartitionId partition) {
    NodeId leader = client.awaitLeader(partition);
    return cluster.voters().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
  }

  private void assertCatchesUpOnlyWithNewFiles(NodeId node, PartitionId partition) {
    cluster.runForMs(2_000);
    assertThat(hasReplicatedUpTo(node, partition, 1)).isFalse();
    cluster.disk(node).acceptNewFiles();
    cluster.runUntil(
        "the replica has caught up", 5_000, () -> hasReplicatedUpTo(node, partition, 1));
    cluster.runForMs(1_000);
    assertThat(failures(node)).isEmpty();
  }

  @Test
  void failedReplicaOpenIsRetried() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    NodeId node = followerOf(partition);
    client.produceUntilCommitted(partition, "v");
    cluster.runForMs(100);
    cluster.powerOff(node);
    cluster.disk(node).lose("t-0"); // opening must create a file that records the loss
    cluster.disk(node).rejectNewFilesIn("t-0");
    cluster.start(node);
    assertCatchesUpOnlyWithNewFiles(node, partition);
  }

  @Test
  void followerThatCannotCreateItsFilesCatchesUpLater() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    NodeId node = followerOf(partition);
    cluster.disk(node).rejectNewFilesIn("t-0");
    client.produceUntilCommitted(partition, "v");
    assertCatchesUpOnlyWithNewFiles(node, partition);
  }

  @Test
  void leaderThatCannotRollSegmentRejectsWritesAndRecovers() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "first");
    NodeId leader = client.leader(partition).orElseThrow();

    cluster.disk(leader).rejectNewFilesIn("t-0");
    AppendOutcome outcome = client.produce(leader, partition, "x".repeat(1_000));
    while (outcome instanceof AppendOutcome.Committed) {
      outcome = client.produce(leader, partition, "x".repeat(1_000));
    }
    assertThat(outcome)
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.KAFKA_STORAGE_ERROR));

    cluster.disk(leader).acceptNewFiles();
    assertThat(client.produce(leader, partition, "last"))
        .isInstanceOf(AppendOutcome.Committed.class);
    assertThat(failures(leader)).isEmpty();
  }
}

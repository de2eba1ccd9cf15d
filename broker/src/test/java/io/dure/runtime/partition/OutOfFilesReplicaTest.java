package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Failure;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A process that has too many files open cannot open or extend a log for some time. Nothing is
 * wrong with the disk, so the replica must go on afterwards without a restart of its node.
 */
class OutOfFilesReplicaTest {
  private final SimCluster cluster =
      new SimCluster(22, 3, 1)
          .tuned(settings -> settings.withStarted("log.segment.bytes", "4000"))
          .startAll();
  private final SimClient client = new SimClient(cluster);

  private List<Failure> failures(NodeId node) {
    var answer = new Pending<List<Failure>>();
    cluster.node(node).partitions().failures(Runnable::run, answer);
    client.until(answer);
    return answer.get();
  }

  private boolean holds(NodeId node, PartitionId partition, long end) {
    var answer = new Pending<Optional<Partitions.Holding>>();
    cluster.node(node).partitions().holding(partition, Runnable::run, answer);
    client.until(answer);
    return answer.get().filter(holding -> holding.end() >= end).isPresent();
  }

  @Test
  void aReplicaThatCannotBeOpenedIsOpenedLater() {
    client.awaitServing();
    NodeId node = cluster.voters().getFirst();
    cluster.disk(node).refuseNewFilesIn("t-0");
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "v");
    cluster.runForMs(2_000);
    assertThat(holds(node, partition, 1)).isFalse();

    cluster.disk(node).acceptNewFiles();
    cluster.runUntil("the replica is copied", 5_000, () -> holds(node, partition, 1));
    assertThat(failures(node)).isEmpty();
  }

  @Test
  void aLeaderThatCannotBeginASegmentRefusesRecordsAndGoesOn() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "first");
    NodeId leader = client.leader(partition).orElseThrow();

    cluster.disk(leader).refuseNewFilesIn("t-0");
    AppendOutcome outcome = client.produce(leader, partition, "x".repeat(1_000));
    while (outcome instanceof AppendOutcome.Committed) {
      outcome = client.produce(leader, partition, "x".repeat(1_000));
    }
    assertThat(outcome)
        .isInstanceOfSatisfying(
            AppendOutcome.Refused.class,
            refused -> assertThat(refused.error()).isEqualTo(WireError.KAFKA_STORAGE_ERROR));

    cluster.disk(leader).acceptNewFiles();
    assertThat(client.produce(leader, partition, "last"))
        .isInstanceOf(AppendOutcome.Committed.class);
    assertThat(failures(leader)).isEmpty();
  }
}

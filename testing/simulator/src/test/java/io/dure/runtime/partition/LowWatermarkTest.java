package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the low watermark that DeleteRecords reports. */
class LowWatermarkTest {
  private final SimCluster cluster = new SimCluster(3, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  private DeleteOutcome delete(PartitionId partition, long offset) {
    var outcome = new SimClient.Pending<DeleteOutcome>();
    NodeId leader = client.awaitLeader(partition);
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .node(leader)
        .partitions()
        .deleteRecords(partition, offset, deadlineMs, Runnable::run, outcome);
    client.awaitResponse(outcome);
    return outcome.get();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void requestBelowTheLogStartReportsItAlsoAfterARestart(int replicas) {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, replicas), 0);
    for (int i = 0; i < 10; i++) {
      client.produceUntilCommitted(partition, "v");
    }
    assertThat(delete(partition, 5)).isEqualTo(new DeleteOutcome.Deleted(5));

    for (int i = 0; i < 2; i++) {
      cluster.voters().forEach(i == 0 ? cluster::kill : cluster::stop);
      cluster.voters().forEach(cluster::start);
      cluster.runForMs(5_000);
      assertThat(delete(partition, 0)).isEqualTo(new DeleteOutcome.Deleted(5));
    }
  }
}

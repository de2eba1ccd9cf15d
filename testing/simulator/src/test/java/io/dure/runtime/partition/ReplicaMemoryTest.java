package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.append.ProducerMemory;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Tests that complete nodes account for the memory of producer state and metadata. */
class ReplicaMemoryTest {
  private final SimCluster cluster = new SimCluster(5, 3, 2).startAll();
  private final SimClient client = new SimClient(cluster);
  private final PartitionId partition;

  ReplicaMemoryTest() {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
  }

  private AppendOutcome produce(long producerId, int sequence) {
    var record = new SimpleRecord(1_700_000_000_000L, new byte[1]);
    var batch =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, producerId, (short) 0, sequence, record);
    var response = client.send(client.awaitLeader(partition), partition, batch.buffer(), 5_000);
    client.awaitResponse(response);
    return response.get();
  }

  private void assertEachNodeCounts(long producers) {
    cluster.runForMs(3_000);
    for (NodeId node : cluster.voters()) {
      assertThat(cluster.node(node).memory().of(Budget.PRODUCERS).usedBytes())
          .isEqualTo(producers * ProducerMemory.ENTRY_BYTES);
    }
  }

  @Test
  void leadersAndFollowersCountProducersUntilTheTopicIsErased() {
    for (int id = 0; id < 10; id++) {
      produce(id, 0);
    }
    assertEachNodeCounts(10);

    cluster.voters().forEach(cluster::kill);
    cluster.startAll();
    client.awaitServing();
    assertEachNodeCounts(10);
    MemoryBudgets first = cluster.node(cluster.voters().getFirst()).memory();
    assertThat(first.of(Budget.METADATA).usedBytes()).isPositive();

    var delete = new Command.DeleteTopics(List.of(new Command.TopicRef.ById(partition.topic())));
    cluster.alive().forEach(sim -> sim.node().command(delete, Runnable::run, _ -> {}));
    client.purge(partition.topic());
    assertEachNodeCounts(0);
    assertThat(first.of(Budget.METADATA).usedBytes()).isZero();
  }

  @Test
  void leaderWithFullShareRejectsOnlyNewProducersAndStillDeduplicates() {
    produce(1, 0);
    MemoryBudgets memory = cluster.node(client.awaitLeader(partition)).memory();
    memory.of(Budget.PRODUCERS).add(memory.of(Budget.PRODUCERS).limitBytes() / 32 * 31);
    cluster.runForMs(3_000);

    assertThat(produce(2, 0))
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.NOT_ENOUGH_REPLICAS));
    assertThat(produce(1, 0)).isInstanceOf(AppendOutcome.Committed.class);
    assertThat(produce(1, 1)).isInstanceOf(AppendOutcome.Committed.class);
    assertThat(client.values(client.awaitLeader(partition), partition)).hasSize(2);
  }
}

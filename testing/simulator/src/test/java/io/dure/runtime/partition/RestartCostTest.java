package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the bytes of records that a node reads, and therefore rewrites, after it was killed. */
class RestartCostTest {
  private static final long LIMIT = 40_000;
  private static final String VALUE = "v".repeat(1_000);

  private final SimCluster cluster =
      new SimCluster(3, 1, 2)
          .withTuning(settings ->
              Modified.of(settings)
                  .with(NodeSettings::recoveryBacklogBytes, LIMIT)
                  .with(StorageKeys.SCRUB_INTERVAL_MS, 0L)
                  .with(NodeSettings::direct, DirectSettings.of(0)) // it reads the last block again
                  .get())
          .startAll();
  private final SimClient client = new SimClient(cluster);
  private final NodeId node = cluster.voters().getFirst();

  private List<PartitionId> topic(String name, int partitions, String durability) {
    client.awaitServing();
    TopicId topic =
        client.createTopic(name, partitions, 1, Map.of("durability", Optional.of(durability)));
    return IntStream.range(0, partitions).mapToObj(i -> new PartitionId(topic, i)).toList();
  }

  private void commit(PartitionId partition, int records) {
    for (int i = 0; i < records; i++) {
      client.produceUntilCommitted(partition, VALUE);
    }
  }

  /** Returns the bytes of the partitions' records that have ever been read from their files. */
  private long bytesRead() {
    var sum = new AtomicLong();
    NodeProbe.each(
        cluster.node(node),
        replica -> {
          if (!replica.partition().equals(PartitionId.METADATA)) {
            String segment = replica.directory() + "/00000000000000000000.log";
            int size = (int) replica.log().sizeBytes();
            sum.addAndGet(cluster.disk(node).bytesRead(segment).get(0, size).cardinality());
          }
        });
    return sum.get();
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 60})
  void restartReadsAtMostTheLimitWhateverTheNumberOfPartitions(int count) {
    assertRestartReadsAtMostTheLimit(topic("t", count, "flushed"));
  }

  @Test
  void limitAlsoAppliesToTopicsThatAcknowledgeFromMemory() {
    assertRestartReadsAtMostTheLimit(topic("t", 60, "replicated"));
  }

  private void assertRestartReadsAtMostTheLimit(List<PartitionId> partitions) {
    partitions.forEach(partition -> commit(partition, 12));
    cluster.runForMs(100);
    assertThat(bytesRead()).isZero();

    cluster.kill(node);
    cluster.start(node);
    client.awaitServing();
    partitions.forEach(client::awaitLeader);

    assertThat(bytesRead()).isPositive().isLessThanOrEqualTo(LIMIT);
    partitions.forEach(partition -> assertThat(client.values(node, partition)).hasSize(12));
  }

  @Test
  void busyLogDoesNotMakeSmallLogsWriteRecoveryPoints() {
    topic("small", 10, "flushed").forEach(partition -> commit(partition, 1));
    commit(topic("busy", 1, "flushed").getFirst(), 100);

    assertThat(cluster.disk(node).files())
        .filteredOn(name -> name.contains("recovery-checkpoint"))
        .anyMatch(name -> name.startsWith("busy-"))
        .noneMatch(name -> name.startsWith("small-"));
  }
}

package io.dure.runtime.partition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.log.format.BatchBuilder;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManyCompactionsTest {
  private static final NodeId NODE = new NodeId(1);
  private static final long CHECK_MS = 15_000;

  private final SimCluster cluster =
      new SimCluster(2, 1, 1)
          .withTuning(it -> Modified.of(it).with(StorageKeys.COMPACTION_CHECK_MS, CHECK_MS).get())
          .startAll();
  private final SimClient client = new SimClient(cluster);

  /** The time is simulated. A search of all logs after each compaction waited for the next tick. */
  @ParameterizedTest
  @ValueSource(ints = {20, 200})
  void oneCheckIsFollowedByAllDueCompactions(int count) {
    client.awaitServing();
    Map<String, Optional<String>> settings =
        Map.of(
            "cleanup.policy", Optional.of("compact"), "internal.segment.bytes", Optional.of("100"));
    TopicId topic = client.createTopic("t", count, 1, settings);
    for (int i = 0; i < 3 * count; i++) {
      write(new PartitionId(topic, i % count));
    }

    cluster.runUntil("the first compaction", 2 * CHECK_MS, () -> compacted() > 0);
    cluster.runForMs(25L * count);

    assertThat(compacted()).isEqualTo(count);
  }

  private void write(PartitionId partition) {
    Optional<byte[]> key = Optional.of("key".getBytes(UTF_8));
    ByteBuffer batch = new BatchBuilder().add(key, key, cluster.sim(NODE).clock().wallMs()).build();
    var outcome = new SimClient.Pending<AppendOutcome>();
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .node(NODE)
        .partitions()
        .append(partition, batch, -1, deadlineMs, Runnable::run, outcome);
    client.awaitResponse(outcome);
  }

  private long compacted() {
    return cluster.node(NODE).replicasByLoop().getFirst().hosts().stream()
        .filter(it -> it.log().cleanedEnd() > 0)
        .count();
  }
}

package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.HostileBatches;
import io.dure.log.format.LogFixture;
import io.dure.rpc.CompactionBacklog;
import io.dure.runtime.partition.api.PartitionMetrics;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a client batch that cannot be decompressed does not stop any node. */
class UnreadableRecordsTest {
  private final SimCluster cluster = new SimCluster(5, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  private PartitionId topic(Map<String, Optional<String>> settings) {
    client.awaitServing();
    return new PartitionId(client.createTopic("t", 1, 3, settings), 0);
  }

  private void append(PartitionId partition, ByteBuffer batch) {
    var response = client.send(client.awaitLeader(partition), partition, batch, 5_000);
    client.awaitResponse(response);
    assertThat(response.get()).isInstanceOf(AppendOutcome.Committed.class);
  }

  private void assertLocated(PartitionId partition, Locate what) {
    NodeId leader = client.awaitLeader(partition);
    var response = new SimClient.Pending<LocateOutcome>();
    cluster.node(leader).partitions().locate(partition, what, -1, Runnable::run, response);
    client.awaitResponse(response);
    assertThat(response.get())
        .isEqualTo(new LocateOutcome.Found(1, HostileBatches.NEWEST_MS, leaderEpoch(partition)));
  }

  private int leaderEpoch(PartitionId partition) {
    return cluster
        .alive()
        .iterator()
        .next()
        .node()
        .image()
        .partition(partition)
        .orElseThrow()
        .epoch();
  }

  @Test
  void timestampLookupFindsUnreadableBatch() {
    PartitionId partition = topic(Map.of());
    append(partition, LogFixture.batch(1, 10, 1_000));
    append(partition, HostileBatches.notGzip());

    assertLocated(partition, new Locate.AtTime(1_500, Isolation.READ_UNCOMMITTED));
    assertLocated(partition, new Locate.MaxTimestamp(Isolation.READ_UNCOMMITTED));
    assertThat(cluster.alive()).hasSize(3);
  }

  @Test
  @Tag("slow")
  void compactionSkipsAndReportsUnreadableBatch() {
    PartitionId partition =
        topic(
            Map.of(
                "cleanup.policy", Optional.of("compact"),
                "segment.bytes", Optional.of("1048576")));
    append(partition, LogFixture.batch(1, 10, 1_000));
    append(partition, HostileBatches.notGzip());
    for (int i = 0; i < 4; i++) {
      append(partition, LogFixture.batch(1, 600_000, 3_000));
    }

    cluster.runForMs(120_000);

    assertThat(cluster.alive()).hasSize(3);
    var oneBatch = new ReadRequest(0, 1, -1, -1, Isolation.READ_UNCOMMITTED);
    assertThat(client.read(client.awaitLeader(partition), partition, oneBatch))
        .isInstanceOfSatisfying(
            ReadOutcome.Found.class, found -> assertThat(found.slice().from()).isEqualTo(1));
    var metrics = new SimClient.Pending<PartitionMetrics>();
    cluster.alive().iterator().next().node().collectMetrics(Runnable::run, metrics);
    client.awaitResponse(metrics);
    assertThat(metrics.get().compaction().retained())
        .containsExactly(new CompactionBacklog.Retained(partition, 1));
  }
}

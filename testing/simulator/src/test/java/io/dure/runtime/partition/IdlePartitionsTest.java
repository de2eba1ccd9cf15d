package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when an idle partition releases its preallocated disk space. */
class IdlePartitionsTest {
  private static final int PARTITIONS = 200;
  private static final long IDLE_MS = 10_000;

  /** Five partitions are released every 50 ms, and all are checked within a second. */
  private static final long MIN_RELEASE_DURATION_MS = 1_500;

  private static final int PREALLOCATED_BYTES = LogSettings.MIN_CHUNK_BYTES;

  private final SimCluster cluster = new SimCluster(7, 1, 1);
  private final SimClient client = new SimClient(cluster);

  @Test
  @Tag("slow")
  void preallocatedSpaceIsReleasedGraduallyAfterIdleTimeout() {
    cluster.withTuning(settings -> Modified.of(settings).with(NodeSettings::idleMs, IDLE_MS).get());
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    TopicId topic = client.createTopic("sparse", PARTITIONS, 1);
    NodeId node = cluster.voters().getFirst();
    for (int i = 0; i < PARTITIONS; i++) {
      var partition = new PartitionId(topic, i);
      client.awaitLeader(partition);
      assertThat(client.produce(node, partition, "v")).isInstanceOf(AppendOutcome.Committed.class);
    }
    long writtenMs = cluster.scheduler().nowMs();

    cluster.runUntil(
        "some partitions are idle", 2 * IDLE_MS, () -> preallocatedPartitions(node) < PARTITIONS);

    long firstMs = cluster.scheduler().nowMs();
    assertThat(firstMs - writtenMs).isGreaterThan(IDLE_MS / 2);
    cluster.runUntil("all partitions are idle", 10_000, () -> preallocatedPartitions(node) == 0);
    assertThat(cluster.scheduler().nowMs() - firstMs).isGreaterThan(MIN_RELEASE_DURATION_MS);
  }

  /** Returns the number of the topic's partitions whose segment file is larger than its records. */
  private long preallocatedPartitions(NodeId node) {
    var disk = cluster.disk(node);
    return disk.list("").stream()
        .filter(directory -> directory.startsWith("sparse-"))
        .filter(directory -> {
          String file = directory + "/00000000000000000000.log";
          return disk.exists(file) && disk.contents(file).length >= PREALLOCATED_BYTES;
        })
        .count();
  }
}

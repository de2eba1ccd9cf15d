package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a consumer gets a storage error for a corrupt base offset until the batch is repaired.
 */
class ChangedBaseOffsetTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";
  private static final int BATCH_BYTES = SimClient.batch("v0").remaining();
  private static final List<String> VALUES = IntStream.range(0, 10).mapToObj(i -> "v" + i).toList();

  /** Shorter than the time after which an idle log moves its recovery point. */
  private static final int REPAIRED_WITHIN_MS = 5_000;

  private final SimCluster cluster =
      new SimCluster(21, 3, 1)
          .withTuning(
              settings -> Modified.of(settings).with(StorageKeys.SCRUB_INTERVAL_MS, 0L).get())
          .startAll();
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition;

  @BeforeEach
  void write() {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    VALUES.forEach(value -> client.produceUntilCommitted(partition, value));
  }

  @Test
  void changeUnderRunningLeaderIsRejectedAndRepaired() {
    NodeId leader = client.awaitLeader(partition);
    cluster.disk(leader).flipBit(SEGMENT, 2L * BATCH_BYTES + 7, 6);

    assertRejectedThenRepaired(leader, 1);
  }

  @Test
  @Tag("slow")
  void changeInFirstBatchOfReadAfterRestartIsRejectedAndRepaired() {
    cluster.runForMs(2 * NodeSettings.IDLE_MS); // so that recovery does not read the batches
    cluster.voters().forEach(cluster::kill);
    cluster.startAll();
    client.awaitServing();
    cluster.runForMs(8_000); // until the preferred replica leads
    client.produceUntilCommitted(partition, "last");
    NodeId damaged = client.awaitLeader(partition);
    cluster.disk(damaged).flipBit(SEGMENT, 8L * BATCH_BYTES + 7, 0); // 8 becomes 9

    assertRejectedThenRepaired(damaged, 9);
  }

  private void assertRejectedThenRepaired(NodeId leader, long offset) {
    assertThat(client.read(leader, partition, offset))
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.KAFKA_STORAGE_ERROR));
    for (int ms = 0; ms < REPAIRED_WITHIN_MS; ms += 500) {
      cluster.runForMs(500);
      client.read(leader, partition, offset);
    }
    assertThat(client.values(leader, partition)).startsWith(VALUES.toArray(String[]::new));
  }
}

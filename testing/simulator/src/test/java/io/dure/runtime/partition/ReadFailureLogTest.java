package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.repair.DamageRepairs;
import io.dure.runtime.partition.replica.ReadFailureLog;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the broker's log while a consumer retries a record that no replica can repair. */
class ReadFailureLogTest {
  private final SimCluster cluster = new SimCluster(1, 1, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition;
  private NodeId leader;

  @BeforeEach
  void corruptTheOnlyRecord() {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 1), 0);
    client.produceUntilCommitted(partition, "a");
    leader = client.awaitLeader(partition);
    cluster.disk(leader).flipBit("t-0/00000000000000000000.log", 7, 6);
  }

  @Test
  void corruptRangeIsReportedOnce() {
    List<String> errors =
        CapturedErrors.during(
            DamageRepairs.class.getName(),
            () -> {
              for (int i = 0; i < 20; i++) {
                client.read(leader, partition, 0);
                cluster.runForMs(500);
              }
            });

    assertThat(errors).hasSize(2);
    assertThat(errors.getFirst()).startsWith("topic t, partition 0: offsets 0 to 0 are corrupt");
    assertThat(errors.getLast()).startsWith("topic t, partition 0: offsets 0 to 0 cannot be read");
  }

  @Test
  void retriesAreCountedInsteadOfLogged() {
    List<String> errors =
        CapturedErrors.during(
            ReadFailureLog.class.getName(),
            () -> {
              for (int i = 0; i < 100; i++) {
                assertThat(client.read(leader, partition, 0))
                    .isInstanceOf(ReadOutcome.Rejected.class);
              }
              cluster.runForMs(10_000);
              client.read(leader, partition, 0);
            });

    assertThat(errors).hasSize(2);
    assertThat(errors.getFirst()).startsWith("topic t, partition 0: failed to read at offset 0");
    assertThat(errors.getLast()).endsWith("(99 earlier failures were not logged)");
  }
}

package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import org.junit.jupiter.api.Test;

/** Tests that a fetch beyond the log end offset gets the same response as in Apache Kafka. */
class FetchBeyondLogEndTest {
  private final SimCluster cluster = new SimCluster(17, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  private static ReadRequest past(int lastFetchedEpoch) {
    return new ReadRequest(9, 1 << 20, -1, lastFetchedEpoch, Isolation.READ_UNCOMMITTED);
  }

  @Test
  void fetchBeyondLogEndWithLastFetchedEpochReturnsDivergence() {
    client.awaitServing();
    PartitionId partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "first");
    client.produceUntilCommitted(partition, "second");
    NodeId former = client.leader(partition).orElseThrow();
    int epoch = client.controller().image().partition(partition).orElseThrow().epoch();
    cluster.kill(former);
    client.produceUntilCommitted(partition, "of the next epoch");
    NodeId leader = client.leader(partition).orElseThrow();

    assertThat(client.read(leader, partition, past(epoch)))
        .isInstanceOfSatisfying(
            ReadOutcome.Diverged.class,
            diverged -> {
              assertThat(diverged.common().lastEpoch()).isEqualTo(epoch);
              assertThat(diverged.common().end()).isEqualTo(2);
            });
    assertThat(client.read(leader, partition, past(-1)))
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.OFFSET_OUT_OF_RANGE));
  }
}

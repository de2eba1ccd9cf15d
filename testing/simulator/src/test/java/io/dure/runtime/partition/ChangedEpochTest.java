package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a batch whose epoch has changed on disk never replaces a committed batch. */
class ChangedEpochTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";

  private final SimCluster cluster = new SimCluster(21, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  private PartitionLog log(NodeId node, PartitionId partition) {
    return cluster.node(node).replicasByLoop().getFirst().host(partition).orElseThrow().log();
  }

  @Test
  @Tag("slow")
  void uncommittedBatchWithEpochOfNextLeaderIsReplaced() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "first");
    NodeId old = client.awaitLeader(partition);
    cluster.voters().stream()
        .filter(id -> !id.equals(old))
        .forEach(id -> cluster.disconnect(old, id));
    client.send(old, partition, "alone");
    cluster.runUntil("the batch is flushed", 5_000, () -> log(old, partition).flushedEnd() == 2);
    cluster.kill(old);
    cluster.reconnectAll();
    assertThat(client.produceUntilCommitted(partition, "acked")).isEqualTo(1);
    int epoch = log(client.awaitLeader(partition), partition).history().lastEpoch();
    cluster
        .disk(old)
        .overwrite(
            SEGMENT,
            SimClient.batch("first").remaining() + 12L,
            ByteBuffer.allocate(4).putInt(epoch).array());

    cluster.start(old);
    cluster.runUntil(
        "the preferred replica leads again",
        60_000,
        () -> client.leader(partition).filter(old::equals).isPresent());
    client.produceUntilCommitted(partition, "last");

    assertThat(client.values(old, partition)).containsExactly("first", "acked", "last");
  }

  @Test
  void metadataLogOfNewClusterHasEpochFile() {
    client.awaitServing();
    client.createTopic("t", 1, 3);
    cluster.runForMs(1_000);

    assertThat(cluster.voters())
        .allMatch(id -> cluster.disk(id).exists(PartitionDirectories.METADATA + "/leader-epochs"));
  }
}

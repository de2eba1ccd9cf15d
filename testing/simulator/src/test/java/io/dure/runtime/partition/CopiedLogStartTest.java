package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchBuilder;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that a replicated log starts with a complete batch, even if some records in that batch are
 * deleted.
 */
class CopiedLogStartTest {
  private final SimCluster cluster = new SimCluster(3, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  @Test
  void followerThatLostItsLogRestoresLogStartOffset() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    NodeId leader = client.awaitLeader(partition);
    var batch = new BatchBuilder();
    for (int i = 0; i < 5; i++) {
      batch.add(Optional.empty(), Optional.empty(), 1_700_000_000_000L);
    }
    client.awaitResponse(client.send(leader, partition, batch.build(), 5_000));
    Pending<DeleteOutcome> deleted = new Pending<>();
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .node(leader)
        .partitions()
        .deleteRecords(partition, 3, deadlineMs, Runnable::run, deleted);
    client.awaitResponse(deleted);
    cluster.runForMs(1_000);
    NodeId follower =
        cluster.voters().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();

    cluster.powerOff(follower);
    cluster.disk(follower).lose("t-0");
    cluster.start(follower);
    cluster.runForMs(3_000);

    assertThat(client.leader(partition)).contains(leader);
    ReplicaHost replica =
        cluster.node(follower).replicasByLoop().getFirst().host(partition).orElseThrow();
    assertThat(replica.log().endOffset()).isEqualTo(5);
    assertThat(replica.log().durableStart()).isEqualTo(3);
  }
}

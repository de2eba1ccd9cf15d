package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Kafka Streams deletes the records of a repartition topic for as long as it runs. */
class MovingLogStartTest {
  private static final int DELETION_INTERVAL_MS = 50;

  private final SimCluster cluster = new SimCluster(1, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  /** The leader must load the producer state at the start offset, which is inside a segment. */
  @Test
  void followerBehindTheStartOffsetCatchesUpWhileRecordsAreDeleted() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    NodeId leader = client.awaitLeader(partition);
    NodeId follower =
        cluster.voters().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    cluster.stop(follower);
    var batch = new BatchBuilder().add(Optional.empty(), Optional.empty(), 0);
    client.awaitResponse(
        client.send(leader, partition, batch.buildIdempotent(7, (short) 0, 0), 5_000));
    writeAndDelete(leader, partition, 5);

    cluster.start(follower);
    // The first messages follow each other so closely that one load could serve two of them.
    cluster.dropMessages(follower, MovingLogStartTest::isReset);
    writeAndDelete(leader, partition, 30);
    cluster.dropMessages(follower, _ -> false);
    writeAndDelete(leader, partition, 100);

    assertThat(log(follower, partition).endOffset()).isEqualTo(log(leader, partition).endOffset());
  }

  private static boolean isReset(PeerMessage message) {
    return message instanceof PeerMessage.Replication(_, ReplicaMessage.ResetLog _);
  }

  private void writeAndDelete(NodeId leader, PartitionId partition, int rounds) {
    for (int i = 0; i < rounds; i++) {
      long offset = client.produceUntilCommitted(partition, "a");
      long deadlineMs = cluster.scheduler().nowMs() + 5_000;
      cluster
          .node(leader)
          .partitions()
          .deleteRecords(partition, offset, deadlineMs, Runnable::run, _ -> {});
      cluster.runForMs(DELETION_INTERVAL_MS);
      assertThat(log(leader, partition).startOffset()).isEqualTo(offset);
    }
  }

  private PartitionLog log(NodeId node, PartitionId partition) {
    return cluster.node(node).replicasByLoop().getFirst().host(partition).orElseThrow().log();
  }
}

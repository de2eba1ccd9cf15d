package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * A replica that has lost its newest records is still ranked by its joined epoch. Its log must
 * therefore contain all records of earlier epochs, without the page cache or the journal.
 */
class JoinAfterEarlyAcknowledgementTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";

  @Test
  void recordsInMemoryAreFlushedBeforeTheNextEpochIsJoined() {
    assertFlushedWhenJoined("replicated");
  }

  @Test
  void recordsInTheJournalAreFlushedBeforeTheNextEpochIsJoined() {
    assertFlushedWhenJoined("flushed");
  }

  private static void assertFlushedWhenJoined(String durability) {
    SimCluster cluster = new SimCluster(7, 3, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    var partition =
        new PartitionId(
            client.createTopic("t", 1, 3, Map.of("durability", Optional.of(durability))), 0);
    for (int i = 0; i < 20; i++) {
      client.produceUntilCommitted(partition, "v" + i);
    }
    NodeId former = client.awaitLeader(partition);
    NodeId follower =
        cluster.voters().stream().filter(id -> !id.equals(former)).findFirst().orElseThrow();
    int epoch = joinedEpoch(cluster, follower, partition);
    client.produceUntilCommitted(partition, "the last record");
    assertThat(durableSegment(cluster, follower)).doesNotContain("the last record");

    cluster.kill(former);
    cluster.runUntil(
        "the follower joins", 5_000, () -> joinedEpoch(cluster, follower, partition) > epoch);

    assertThat(durableSegment(cluster, follower)).contains("the last record");
  }

  private static int joinedEpoch(SimCluster cluster, NodeId node, PartitionId partition) {
    var joined = new AtomicInteger(-1);
    NodeProbe.each(
        cluster.node(node),
        replica -> {
          if (replica.partition().equals(partition)) {
            joined.set(replica.joinedEpoch());
          }
        });
    return joined.get();
  }

  private static String durableSegment(SimCluster cluster, NodeId node) {
    ByteBuffer bytes = cluster.disk(node).durableFile(SEGMENT).orElseThrow();
    return StandardCharsets.ISO_8859_1.decode(bytes).toString();
  }
}

package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a leader whose uncommitted records are corrupt, so that no replica can repair them. */
class CorruptTailTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";

  private final SimCluster cluster = new SimCluster(3, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  @Test
  void leaderThatCannotSendItsLogIsReplacedWithoutAWrite() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "a");
    cluster.runForMs(1_000);
    NodeId damaged = client.awaitLeader(partition);
    List<NodeId> others = cluster.voters().stream().filter(it -> !it.equals(damaged)).toList();
    cluster.dropMessages(PeerMessage.Replication.class::isInstance);
    client.send(damaged, partition, "b");
    client.send(damaged, partition, "c");
    cluster.runForMs(50);
    cluster.voters().forEach(cluster::stop);
    cluster.dropMessages(_ -> false);
    cluster.disk(damaged).flipBit(SEGMENT, 2L * SimClient.batch("a").remaining() - 2, 0);

    cluster.start(damaged);
    cluster.start(others.getFirst());
    cluster.runUntil(
        "the longest log wins",
        10_000,
        () ->
            cluster
                .node(damaged)
                .image()
                .partition(partition)
                .filter(it -> it.epoch() > 0 && it.leader().equals(Optional.of(damaged)))
                .isPresent());
    cluster.start(others.getLast());
    cluster.runForMs(10_000);

    assertThat(client.values(client.awaitLeader(partition), partition)).containsExactly("a");
  }
}

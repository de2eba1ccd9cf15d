package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that truncating a log that has only uncommitted records to empty is not treated as data
 * loss.
 */
class EmptiedLogTest {
  static LongStream seeds() {
    return LongStream.range(0, 5);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replicaIsCompleteAfterPowerLossFollowingTruncation(long seed) {
    SimCluster cluster = new SimCluster(seed, 3, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    NodeId first = client.awaitLeader(partition);
    List<NodeId> others = cluster.voters().stream().filter(id -> !id.equals(first)).toList();
    others.forEach(other -> cluster.disconnect(first, other));
    client.send(first, partition, "never committed");
    cluster.runForMs(5_000);
    assertThat(host(cluster, first, partition).log().flushedEnd()).isEqualTo(1);

    cluster.reconnectAll();
    cluster.runUntil(
        "the log is truncated",
        10_000,
        () -> host(cluster, first, partition).log().endOffset() == 0);
    cluster.powerOff(first);
    cluster.start(first);

    cluster.runUntil(
        "the replica is open",
        10_000,
        () -> cluster.node(first).replicasByLoop().getFirst().host(partition).isPresent());
    assertThat(host(cluster, first, partition).incomplete()).isEmpty();
  }

  private static ReplicaHost host(SimCluster cluster, NodeId node, PartitionId partition) {
    return cluster.node(node).replicasByLoop().getFirst().host(partition).orElseThrow();
  }
}

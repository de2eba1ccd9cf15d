package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a leader whose uncommitted records are corrupt, so that no replica can repair them. */
class CorruptTailTest {
  private static final String DIRECTORY = "t-0";
  private static final String SEGMENT = DIRECTORY + "/00000000000000000000.log";

  private final SimCluster cluster = new SimCluster(3, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  @Test
  void leaderThatCannotSendItsLogIsReplacedWithoutAWrite() {
    PartitionId partition = partitionWithTwoRecords("flushed");
    NodeId damaged = client.awaitLeader(partition);
    List<NodeId> others = followersOf(damaged);
    appendOnlyTo(damaged, partition);
    cluster.voters().forEach(cluster::stop);
    cluster.dropMessages(_ -> false);
    corruptThirdRecord(damaged);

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

    assertThat(client.values(client.awaitLeader(partition), partition)).containsExactly("a", "b");
  }

  /** The followers may have acknowledged the leader's records, and lost them with their power. */
  @Test
  void leaderThatNoReplicaCanReplaceReportsItsCorruptRecordsUntilTheyAreRemoved() {
    PartitionId partition = partitionWithTwoRecords("replicated");
    NodeId damaged = client.awaitLeader(partition);
    appendOnlyTo(damaged, partition);
    cluster.stop(damaged);
    followersOf(damaged).forEach(cluster::powerOff);
    cluster.dropMessages(_ -> false);
    corruptThirdRecord(damaged);

    cluster.startAll();
    List<String> errors =
        CapturedErrors.during(
            "io.dure.runtime.partition.replica.StuckLeader", () -> cluster.runForMs(20_000));

    assertThat(errors)
        .hasSizeBetween(2, 4)
        .allSatisfy(
            line -> assertThat(line).contains("topic t, partition 0", "offset 2 that are corrupt"));

    cluster.stop(damaged);
    cluster.disk(damaged).crash();
    cluster.disk(damaged).lose(DIRECTORY);
    cluster.start(damaged);
    client.produceUntilCommitted(partition, "e");

    assertThat(client.values(client.awaitLeader(partition), partition))
        .containsExactly("a", "b", "e");
  }

  private PartitionId partitionWithTwoRecords(String durability) {
    client.awaitServing();
    var partition =
        new PartitionId(
            client.createTopic("t", 1, 3, Map.of("durability", Optional.of(durability))), 0);
    for (String value : List.of("a", "b")) {
      client.produceUntilCommitted(partition, value);
      cluster.runForMs(2_000);
    }
    return partition;
  }

  private List<NodeId> followersOf(NodeId leader) {
    return cluster.voters().stream().filter(it -> !it.equals(leader)).toList();
  }

  private void appendOnlyTo(NodeId leader, PartitionId partition) {
    cluster.dropMessages(PeerMessage.Replication.class::isInstance);
    client.send(leader, partition, "c");
    client.send(leader, partition, "d");
    cluster.runForMs(50);
  }

  private void corruptThirdRecord(NodeId node) {
    cluster.disk(node).flipBit(SEGMENT, 3L * SimClient.batch("a").remaining() - 2, 0);
  }
}

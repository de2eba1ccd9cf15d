package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import org.junit.jupiter.api.Test;

/** Tests that an isolated former leader does not report that a client's position does not exist. */
class StaleMetadataReadsTest {
  private final SimCluster cluster = new SimCluster(5, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private final PartitionId partition;
  private final NodeId stale;
  private final NodeId current;
  private final int staleEpoch;
  private final int currentEpoch;

  /** Replaces the leader while it is isolated. */
  StaleMetadataReadsTest() {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "a");
    stale = client.awaitLeader(partition);
    staleEpoch = epochKnownBy(stale);
    var others = cluster.voters().stream().filter(node -> !node.equals(stale)).toList();
    others.forEach(node -> cluster.disconnect(stale, node));
    cluster.runForMs(5_000);
    current =
        cluster
            .node(others.getFirst())
            .image()
            .partition(partition)
            .orElseThrow()
            .leader()
            .orElseThrow();
    currentEpoch = epochKnownBy(current);
    assertThat(currentEpoch).isGreaterThan(staleEpoch);
    client.produce(current, partition, "b");
  }

  private int epochKnownBy(NodeId node) {
    return cluster.node(node).image().partition(partition).orElseThrow().epoch();
  }

  private <T> T await(Pending<T> response) {
    cluster.runUntil("the response arrives", 6_000, response::isDone);
    return response.get();
  }

  private LocateOutcome endOfEpoch(NodeId node, int epoch) {
    Pending<LocateOutcome> response = new Pending<>();
    cluster
        .node(node)
        .partitions()
        .locate(partition, new Locate.EndOfEpoch(epoch), -1, Runnable::run, response);
    return await(response);
  }

  private DeleteOutcome deleteRecords(NodeId node, long offset) {
    Pending<DeleteOutcome> response = new Pending<>();
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .node(node)
        .partitions()
        .deleteRecords(partition, offset, deadlineMs, Runnable::run, response);
    return await(response);
  }

  @Test
  void endOfNewerEpochIsNotAvailableAtStaleLeader() {
    assertThat(endOfEpoch(stale, currentEpoch))
        .isEqualTo(new LocateOutcome.Rejected(WireError.OFFSET_NOT_AVAILABLE));
  }

  /** Consumers validate their position before they fetch, even from a broker without a majority. */
  @Test
  void staleLeaderReturnsEndOfItsOwnEpoch() {
    assertThat(endOfEpoch(stale, staleEpoch)).isEqualTo(new LocateOutcome.Found(1, -1, staleEpoch));
  }

  @Test
  void confirmedLeaderReportsUnknownEpochAsUndefined() {
    assertThat(endOfEpoch(current, currentEpoch + 1))
        .isEqualTo(new LocateOutcome.Found(-1, -1, -1));
  }

  /** The new leader returned this position as its latest offset before it appended a record. */
  @Test
  void fetchWithNewerEpochDoesNotDivergeAtStaleLeader() {
    var request = new ReadRequest(1, 1 << 20, -1, currentEpoch, Isolation.READ_UNCOMMITTED);

    assertThat(client.read(stale, partition, request))
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.OFFSET_NOT_AVAILABLE));
  }

  @Test
  void deleteRecordsPastTheEndIsOutOfRangeOnlyAtConfirmedLeader() {
    assertThat(deleteRecords(stale, 2))
        .isInstanceOfSatisfying(
            DeleteOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER));
    assertThat(deleteRecords(current, 3))
        .isInstanceOfSatisfying(
            DeleteOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.OFFSET_OUT_OF_RANGE));
  }
}

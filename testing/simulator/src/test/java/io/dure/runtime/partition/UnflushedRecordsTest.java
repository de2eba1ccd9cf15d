package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests complete nodes with a topic that has {@code durability=replicated}. */
class UnflushedRecordsTest {
  /** The time without appends after which all records are flushed. */
  private static final long FLUSHED_MS = 3_000;

  private static final long IDLE_MS = 5_000;

  private final List<String> committed = new ArrayList<>();
  private SimCluster cluster;
  private SimClient client;
  private PartitionId partition;

  private void start(int nodes) {
    cluster =
        new SimCluster(7, nodes, 1)
            .withTuning(settings -> Modified.of(settings).with(NodeSettings::idleMs, IDLE_MS).get())
            .startAll();
    client = new SimClient(cluster);
    client.awaitServing();
    var settings = Map.of("durability", Optional.of("replicated"));
    partition = new PartitionId(client.createTopic("t", 1, nodes, settings), 0);
    commit(3);
    cluster.runForMs(50);
  }

  private void commit(int records) {
    for (int i = 0; i < records; i++) {
      String value = "v" + committed.size();
      client.produceUntilCommitted(partition, value);
      committed.add(value);
    }
  }

  private List<String> values() {
    return client.values(client.awaitLeader(partition), partition);
  }

  private boolean isMarked(NodeId node) {
    return cluster.disk(node).exists("t-0/unflushed");
  }

  @Test
  void recordsAreCommittedBeforeFlush() {
    start(1);
    NodeId node = cluster.voters().getFirst();
    long before = cluster.disk(node).flushes();

    commit(50);

    assertThat(cluster.disk(node).flushes() - before).isLessThan(10);
    cluster.runForMs(FLUSHED_MS);
    cluster.powerOff(node);
    cluster.start(node);
    assertThat(values()).as("the records were flushed in the background").isEqualTo(committed);
  }

  @Test
  void processCrashLosesNoRecord() {
    start(1);
    NodeId node = cluster.voters().getFirst();
    commit(10);

    cluster.kill(node);
    cluster.start(node);

    assertThat(values()).isEqualTo(committed);
  }

  @Test
  void recordsOfAKilledProcessCountAsFlushedOnlyAfterAFlush() {
    start(1);
    NodeId node = cluster.voters().getFirst();
    commit(10);
    cluster.kill(node);

    List<Long> flushedEnds = new ArrayList<>();
    cluster
        .start(node)
        .afterEachTurn(() ->
            cluster
                .node(node)
                .replicasByLoop()
                .getFirst()
                .host(partition)
                .ifPresent(host -> flushedEnds.add(host.replica().flushedEnd())));
    cluster.runForMs(FLUSHED_MS);

    assertThat(flushedEnds.getFirst()).isLessThan(committed.size());
    assertThat(flushedEnds.getLast()).isEqualTo(committed.size());
  }

  @Test
  void rebootedReplicaIsIncompleteUntilCaughtUp() {
    start(3);
    for (int i = 0; i < 6; i++) {
      commit(10);
      NodeId leader = client.awaitLeader(partition);
      cluster.powerOff(leader);
      commit(1);
      cluster.start(leader);
      cluster.runForMs(500);
      assertThat(values()).isEqualTo(committed);
    }
  }

  @Test
  void flushedRecordsSurviveRebootOfAllReplicas() {
    start(3);
    cluster.runForMs(FLUSHED_MS);
    int flushed = committed.size();
    commit(10);

    cluster.voters().forEach(cluster::powerOff);
    cluster.voters().forEach(cluster::start);

    List<String> left = values();
    assertThat(left).hasSizeBetween(flushed, committed.size());
    assertThat(committed).startsWith(left.toArray(String[]::new));
    client.produceUntilCommitted(partition, "next");
    assertThat(values()).hasSize(left.size() + 1).endsWith("next");
  }

  @Test
  void laterEpochWinsOverLongerLogAfterRebootOfAllReplicas() {
    start(3);
    NodeId former = client.awaitLeader(partition);
    List<NodeId> others = cluster.voters().stream().filter(id -> !id.equals(former)).toList();
    others.forEach(other -> cluster.disconnect(former, other));
    for (int i = 0; i < 20; i++) {
      client.send(former, partition, "never committed");
    }
    cluster.runForMs(FLUSHED_MS);
    cluster.powerOff(former);
    commit(2);
    cluster.runForMs(FLUSHED_MS);

    others.forEach(cluster::powerOff);
    cluster.reconnectAll();
    cluster.voters().forEach(cluster::start);

    assertThat(values()).isEqualTo(committed);
  }

  @Test
  void idleLogClearsUnflushedMarker() {
    start(1);
    NodeId node = cluster.voters().getFirst();
    assertThat(isMarked(node)).isTrue();

    cluster.runForMs(3 * IDLE_MS);

    assertThat(isMarked(node)).isFalse();
    commit(3);
    assertThat(isMarked(node)).as("marked again").isTrue();
  }
}

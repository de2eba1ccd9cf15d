package io.dure.runtime.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerSettings;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests nodes with slow disks. All sizes are 1/32 of those in production. */
class SlowDiskTest extends WrittenCluster {
  private static final int PARTITIONS = 24;
  private static final int WINDOW_BYTES = 256 << 10;
  private static final int RECORD_BYTES = 32 << 10;
  private static final long BYTES_PER_SECOND = 900_000;

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"3, 1", "3, 8", "5, 2"})
  void nodeCatchesUpAtTheSpeedOfItsDiskWithoutWithdrawing(int nodes, int loops) {
    var replica = new ReplicaSettings(WINDOW_BYTES, 200, 2_000, 1_000, 10_000, 200);
    var timeouts =
        new SimNode.Timeouts(QuorumSettings.DEFAULT, replica, ControllerSettings.DEFAULTS);
    start(new SimCluster(3, nodes, loops).withTimeouts(timeouts), PARTITIONS, nodes);
    NodeId id = node(false).id();
    cluster.stop(id);
    String value = "v".repeat(RECORD_BYTES);
    for (int bytes = 0; bytes < WINDOW_BYTES; bytes += RECORD_BYTES) {
      partitions.forEach(partition -> client.produceUntilCommitted(partition, value));
    }

    SimNode slow = cluster.start(id);
    slow.limitDisk(BYTES_PER_SECOND);
    long transferMs = 1_000L * PARTITIONS * WINDOW_BYTES / BYTES_PER_SECOND;

    assertThat(longestWrite(slow, 3 * transferMs)).isLessThan(1_500);
    assertThat(slow.node().withdrawal().count()).isZero();
    assertThat(slow.longestFlushGapMs()).isLessThan(1_000);
    assertThat(partitions)
        .allMatch(each ->
            client.controller().image().partition(each).orElseThrow().inSync().contains(id));
    awaitAllEqual();
  }

  /** The backlog of one leader occupies all disks for longer than another leader's timeout. */
  @ParameterizedTest
  @Tag("slow")
  @ValueSource(ints = {0, 1})
  void saturatedDisksCauseNoElection(int offlineNodes) {
    boolean oneIsOffline = offlineNodes == 1;
    start(new SimCluster(3, 3, 1), 6 * PARTITIONS, 3);
    if (oneIsOffline) {
      cluster.stop(node(false).id());
    }
    cluster.runForMs(5_000);
    partitions.forEach(partition -> client.produceUntilCommitted(partition, "v"));
    Map<PartitionId, NodeId> leaders =
        partitions.stream().collect(Collectors.toMap(it -> it, client::awaitLeader));
    NodeId busy = leaders.get(partitions.getFirst());
    List<Integer> before = epochs();
    cluster.alive().stream()
        .filter(it -> !oneIsOffline || !it.id().equals(busy))
        .forEach(it -> it.limitDisk(2 * BYTES_PER_SECOND));

    List<SimClient.Pending<AppendOutcome>> responses = new ArrayList<>();
    for (boolean isBacklog : List.of(true, false)) {
      String value = "v".repeat(isBacklog ? WINDOW_BYTES : 1);
      for (PartitionId each : partitions) {
        if (leaders.get(each).equals(busy) == isBacklog) {
          responses.add(client.send(leaders.get(each), each, SimClient.batch(value), 30_000));
        }
      }
      cluster.runForMs(100);
    }
    cluster.runForMs(4_000);
    assertThat(responses.getLast().isDone()).as("the last append is complete").isFalse();
    cluster.runForMs(20_000);

    assertThat(epochs()).isEqualTo(before);
    assertThat(responses).allMatch(it -> it.get() instanceof AppendOutcome.Committed);
  }

  private List<Integer> epochs() {
    return partitions.stream()
        .map(it -> client.controller().image().partition(it).orElseThrow().epoch())
        .toList();
  }
}

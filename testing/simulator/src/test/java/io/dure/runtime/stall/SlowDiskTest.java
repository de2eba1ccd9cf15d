package io.dure.runtime.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerSettings;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a node that catches up on a slow disk. All sizes are 1/32 of those in production. */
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
}

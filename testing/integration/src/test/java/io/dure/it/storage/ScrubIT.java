package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ReplicaFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that records that are corrupted on disk while the broker is running are detected and
 * repaired. A restart would not verify these records.
 */
@Timeout(120)
@Tag("soak")
class ScrubIT {
  private static final Duration REPAIR_TIMEOUT = Duration.ofSeconds(30);
  private static final int RECORDS = 200;

  @TempDir static Path home;

  /**
   * Corrupts a different record on every broker, so that the leader must also be repaired from a
   * follower.
   */
  @Test
  @Tag("check")
  void corruptionIsDetectedAndRepairedAutomatically() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, home, "log.scrub.interval.ms=500");
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("orders", List.of(1, 2, 3), Map.of());
      records.write("orders", RECORDS);
      for (int node = 1; node <= 3; node++) {
        cluster.broker(node).stop(); // after this, all records are below the recovery point
        cluster.broker(node).restart();
        cluster.broker(node).awaitReady();
      }
      Path segment = ReplicaFiles.segments(cluster.data(1).resolve("orders-0")).getFirst();
      byte[] written = Files.readAllBytes(segment);

      for (int node = 1; node <= 3; node++) {
        ReplicaFiles.flipBitIn(
            cluster.data(node).resolve("orders-0"), records.values("orders").get(node * 50));
      }

      for (int node = 1; node <= 3; node++) {
        Path replica = cluster.data(node).resolve("orders-0").resolve(segment.getFileName());
        await("broker " + node)
            .atMost(REPAIR_TIMEOUT)
            .untilAsserted(() -> assertThat(Files.readAllBytes(replica)).isEqualTo(written));
      }
      records.assertEachIsReadOnce();
    }
  }
}

package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ReplicaFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a single broker with files that it cannot read or that are not in its metadata. No other
 * replica exists, so the broker must not delete any of these files.
 */
@Timeout(120)
@Tag("soak")
class DamagedDiskSingleBrokerIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path directory;

  /** The broker may either start or fail to start. */
  @Test
  void corruptMetadataLogDoesNotCauseRecordDeletion() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory);
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("orders", List.of(1), Map.of());
      records.write("orders", 1);
      cluster.broker(1).kill();
      ReplicaFiles.flipBitIn(cluster.data(1).resolve(ReplicaFiles.METADATA), "orders");

      cluster.broker(1).restart();
      cluster.broker(1).awaitReadyOrExit();
      cluster.broker(1).stop();

      String record = records.values("orders").getFirst();
      assertThat(ReplicaFiles.filesContaining(cluster.data(1), record)).isNotEmpty();
    }
  }

  @Test
  void partitionMissingFromMetadataIsSetAside() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory);
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("orders", List.of(1), Map.of());
      records.write("orders", 1);
      cluster.broker(1).stop();
      Path known = cluster.data(1).resolve("orders-0");
      Path unknown = Files.createDirectory(cluster.data(1).resolve("invoices-0"));
      for (Path file : ReplicaFiles.segments(known)) {
        Files.copy(file, unknown.resolve(file.getFileName()));
      }
      Files.writeString(
          unknown.resolve("partition.metadata"), "version: 0\ntopic_id: " + Uuid.randomUuid());

      cluster.broker(1).restart();
      cluster.broker(1).awaitReady();
      records.assertEachIsReadOnce();
      cluster.broker(1).stop();

      String record = records.values("orders").getFirst();
      assertThat(ReplicaFiles.filesContaining(cluster.data(1), record))
          .as("files in orders-0 and in the directory that was set aside")
          .hasSize(2);
    }
  }

  /** An older release cannot read these snapshots, but the newer release needs them. */
  @Test
  void metadataSnapshotsOfNewerReleaseSurviveFailedStartup() throws Exception {
    try (ClusterFork cluster =
            ClusterFork.start(1, directory, "metadata.snapshot.max.records=100");
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("orders", List.of(1), Map.of());
      records.write("orders", 1);
      for (int i = 0; i < 2; i++) {
        changeMetadata(cluster, 150);
        int count = i + 1;
        await().atMost(TIMEOUT).until(() -> snapshots(cluster).size() >= count);
      }
      cluster.broker(1).stop();
      List<Path> snapshots = snapshots(cluster);
      for (Path snapshot : snapshots) {
        setVersion(snapshot, 1);
      }

      cluster.broker(1).restart();
      assertThat(cluster.broker(1).awaitReadyOrExit()).isFalse();
      assertThat(cluster.broker(1).awaitExit()).isEqualTo(1);
      assertThat(cluster.broker(1).logTail()).contains("later release");
      assertThat(snapshots(cluster)).isEqualTo(snapshots);

      for (Path snapshot : snapshots) {
        setVersion(snapshot, 0);
      }
      cluster.broker(1).restart();
      cluster.broker(1).awaitReady();
      records.assertEachIsReadOnce();
    }
  }

  private static List<Path> snapshots(ClusterFork cluster) throws IOException {
    try (Stream<Path> files = Files.list(cluster.data(1).resolve(ReplicaFiles.METADATA))) {
      return files.filter(file -> file.toString().endsWith(".checkpoint")).sorted().toList();
    }
  }

  /**
   * Sets the version (the fifth byte) and recomputes the checksum of the preceding bytes (the last
   * four bytes).
   */
  private static void setVersion(Path snapshot, int version) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(snapshot));
    int checked = bytes.limit() - Integer.BYTES;
    bytes.put(4, (byte) version);
    var crc = new CRC32C();
    crc.update(bytes.slice(0, checked));
    bytes.putInt(checked, (int) crc.getValue());
    Files.write(snapshot, bytes.array());
  }

  /**
   * Writes the given number of metadata records by changing a setting of that many unused groups.
   */
  private static void changeMetadata(ClusterFork cluster, int records) throws Exception {
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
    for (int i = 0; i < records; i++) {
      String heartbeat = Long.toString(1_000 + System.nanoTime() % 10_000);
      changes.put(
          new ConfigResource(ConfigResource.Type.GROUP, "group-" + i),
          List.of(
              new AlterConfigOp(
                  new ConfigEntry("consumer.heartbeat.interval.ms", heartbeat),
                  AlterConfigOp.OpType.SET)));
    }
    try (Admin admin = cluster.admin()) {
      admin.incrementalAlterConfigs(changes).all().get(20, TimeUnit.SECONDS);
    }
  }
}

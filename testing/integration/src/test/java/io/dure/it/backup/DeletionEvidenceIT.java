package io.dure.it.backup;

import static io.dure.it.fixture.BackupClient.eventually;
import static io.dure.it.fixture.TieredTopics.FREQUENT_POINTS;
import static io.dure.it.fixture.TieredTopics.FREQUENT_RETENTION;
import static io.dure.it.fixture.TieredTopics.awaitLocalStart;
import static io.dure.it.fixture.TieredTopics.offset;
import static io.dure.it.fixture.TieredTopics.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.TieredTopics;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No record is deleted because a store is absent, a size is unknown, or a backup is restored. */
@Tag("soak")
class DeletionEvidenceIT {
  private static final TopicPartition LOGS = new TopicPartition("logs", 0);
  private static final long DAY_MS = 86_400_000;

  @TempDir Path root;

  private ClusterFork start(int brokers) throws Exception {
    return ClusterFork.start(
        brokers,
        Files.createDirectory(root.resolve("cluster")),
        "backup.url=file://" + root.resolve("store"),
        FREQUENT_POINTS,
        FREQUENT_RETENTION);
  }

  private static void createLogs(BackupClient client, long retentionBytes) throws Exception {
    client.takePoint();
    client.create(
        "logs",
        1,
        Map.of(
            "remote.storage.enable",
            "true",
            "local.retention.ms",
            "500",
            "retention.bytes",
            Long.toString(retentionBytes)));
  }

  private static void write(BackupClient client, String topic, int count, int bytes, long ageMs) {
    try (var producer = client.producer(Map.of())) {
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        long timeMs = System.currentTimeMillis() - ageMs;
        sent.add(producer.send(new ProducerRecord<>(topic, 0, timeMs, "k", "v".repeat(bytes))));
      }
      assertThat(sent).allSatisfy(it -> assertThat(it).succeedsWithin(BackupClient.TIMEOUT));
    }
  }

  private static TierUsage usage(BackupClient client) throws Exception {
    return client
        .call(new BackupAdminRequest.DescribeTiers(List.of("logs")))
        .total("logs", 1)
        .orElseThrow();
  }

  /** Retention follows each point, so it has run when several more are stored. */
  private static void awaitRetention(BackupClient client) {
    client.awaitPoint(client.status().nowMs() + 2_500);
  }

  private void restartWithoutTheShare(ClusterFork cluster, int brokers) throws Exception {
    for (int node = 1; node <= brokers; node++) {
      cluster.broker(node).kill();
    }
    Files.move(root.resolve("store"), root.resolve("share"));
    Files.createDirectory(root.resolve("store"));
    for (int node = 1; node <= brokers; node++) {
      cluster.broker(node).restart();
    }
    for (int node = 1; node <= brokers; node++) {
      cluster.broker(node).awaitReady();
    }
  }

  private void mountTheShare() throws Exception {
    assertThat(root.resolve("store")).isEmptyDirectory();
    Files.move(root.resolve("share"), root.resolve("store"), StandardCopyOption.REPLACE_EXISTING);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void topicAtItsSizeLimitSurvivesAStartWithoutTheShare(int brokers) throws Exception {
    try (ClusterFork cluster = start(brokers);
        var client = new BackupClient(cluster)) {
      createLogs(client, 8_000_000);
      write(client, "logs", 1_200, 10_000, 0);
      awaitLocalStart(client, LOGS, 1_200);
      eventually().until(() -> offset(client, LOGS, OffsetSpec.earliest()) > 385);

      restartWithoutTheShare(cluster, brokers);
      eventually().ignoreExceptions().until(() -> usage(client).problem().isPresent());
      mountTheShare();
      awaitRetention(client);

      assertThat(client.values("logs").size()).isBetween(795, 815);
      assertThat(run(cluster, "backup status"))
          .contains("damage: none found")
          .doesNotContain("missing");
    }
  }

  @Test
  @Tag("check")
  void backupThatHasDisappearedStopsUntilItIsBack() throws Exception {
    try (ClusterFork cluster = start(1);
        var client = new BackupClient(cluster)) {
      createLogs(client, -1);

      restartWithoutTheShare(cluster, 1);
      write(client, "logs", 3_000, 100, 0);
      assertThat(client.failPoint().text()).contains("has disappeared", "--take-over");
      mountTheShare();

      awaitLocalStart(client, LOGS, 3_000);
      assertThat(client.values("logs")).hasSize(3_000);
    }
  }

  @Test
  void deletedLargeRecordsDoNotCountTowardTheSizeLimit() throws Exception {
    try (ClusterFork cluster = start(1);
        var client = new BackupClient(cluster)) {
      createLogs(client, 50_000_000);
      write(client, "logs", 80, 500_000, 0);
      write(client, "logs", 5_000, 1_000, 0);
      awaitLocalStart(client, LOGS, 5_080);
      TieredTopics.deleteBefore(client, LOGS, 80);
      eventually().until(() -> usage(client).remoteBytes() < 5_200_000);

      write(client, "logs", 25_000, 1_000, 0);
      awaitLocalStart(client, LOGS, 30_080);
      awaitRetention(client);

      assertThat(client.values("logs").size()).isEqualTo(30_000);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreKeepsTheRetentionOfTheTarget(boolean hasTopic) throws Exception {
    String restore;
    try (ClusterFork source = start(1);
        var client = new BackupClient(source)) {
      client.set(ConfigResource.Type.BROKER, "", "log.retention.ms", Long.toString(DAY_MS));
      client.create("orders", 1, Map.of());
      client.create("ledger", 1, Map.of());
      restore = "backup restore --exclude ledger --from " + client.takePoint().url();
    }
    try (ClusterFork target =
            new BackupDirectory(root)
                .start(1, "target", FREQUENT_POINTS, FREQUENT_RETENTION, "log.retention.hours=-1");
        var client = new BackupClient(target)) {
      if (hasTopic) {
        createLedger(client);
      }
      assertThat(run(target, restore + " --dry-run"))
          .contains(
              "omits setting log.retention.ms=86400000",
              hasTopic ? "already has topics" : "was started with");
      run(target, restore + " --yes");
      if (!hasTopic) {
        createLedger(client);
      }
      awaitRetention(client);

      assertThat(client.values("ledger")).hasSize(1_000);
      assertThat(client.get(ConfigResource.Type.TOPIC, "orders", "retention.ms"))
          .isEqualTo("86400000");
    }
  }

  @Test
  void borrowedRecordsOutliveTheMergeOfTheirChunks() throws Exception {
    String rate = "remote.log.manager.copy.max.bytes.per.second";
    try (ClusterFork source = start(1);
        var client = new BackupClient(source);
        ClusterFork target = new BackupDirectory(root).start(1, "target", rate + "=1");
        var reader = new BackupClient(target)) {
      createLogs(client, -1);
      writeSmallChunks(client, 0, 6);
      PointRef point = client.takePoint();
      List<Path> small = BackupDirectory.chunks(point.url(), client.id("logs"));
      reader.restore(point, RestoreOptions.CLUSTER);
      target.broker(1).kill();

      writeSmallChunks(client, 6, 24);
      client.set(ConfigResource.Type.BROKER, "", "backup.retention.ms", "3000");
      eventually().until(() -> small.stream().noneMatch(Files::exists));
      target.broker(1).restart(List.of("-c", rate + "=100000000"));
      target.broker(1).awaitReady();

      reader.awaitStatus(it -> it.health().orElseThrow().otherLocations().isEmpty());
      assertThat(reader.values("logs")).hasSize(6);
    }
  }

  private static void writeSmallChunks(BackupClient client, int from, int end) {
    for (int i = from; i < end; i++) {
      client.produce("logs", i, i + 1);
      client.takePoint();
    }
    awaitLocalStart(client, LOGS, end);
  }

  private static void createLedger(BackupClient client) throws Exception {
    client.create("ledger", 1, Map.of());
    write(client, "ledger", 1_000, 10, 2 * DAY_MS);
  }
}

package io.dure.it.release;

import static io.dure.it.release.BackupSampleData.EVENTS;
import static io.dure.it.release.BackupSampleData.TIME_MS;
import static io.dure.it.release.MovedBackupSampleData.GROUP;
import static io.dure.it.release.MovedBackupSampleData.HISTORY;
import static io.dure.it.release.MovedBackupSampleData.SECOND_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupClient.Row;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.it.fixture.TieredTopics;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads the archives that {@link BackupSampleData} and {@link MovedBackupSampleData} have written.
 */
@Tag("soak")
class ReleasedBackupIT {
  @TempDir Path directory;

  @Test
  void sampleIsRestoredCompletely() throws Exception {
    String archive = "src/test/resources/released/backup-1.tar.gz";
    var tar = new ProcessBuilder("tar", "-xzf", archive, "-C", directory.toString());
    assertThat(tar.inheritIO().start().waitFor()).isZero();
    try (ClusterFork cluster =
            BackupSampleData.start(directory, "auto.create.topics.enable=false");
        var client = new BackupClient(cluster);
        var queue = new ShareQueue(cluster.bootstrap(), "jobs")) {
      var store = Optional.of("file://" + directory.resolve("store"));
      var backup =
          client.call(new BackupAdminRequest.ListRestorePoints(store)).clusters().getFirst();
      var point = new PointRef(backup.url(), backup.points().getLast().name());
      assertThat(client.verify(point)).isEmpty();

      assertThat(client.restore(point, RestoreOptions.CLUSTER)).isEmpty();

      assertThat(client.admin().listTopics().names().get())
          .containsOnly("events", "table", "jobs", "output");
      assertThat(client.read("events")).isEqualTo(Map.of(0, rows(20, 100), 1, List.of()));
      checkTable(client);
      var committed = List.of(new Row(0, TIME_MS, "committed"));
      assertThat(client.read("output")).isEqualTo(Map.of(0, committed, 1, committed));
      var output = new TopicPartition("output", 0);
      var end = client.admin().listOffsets(Map.of(output, OffsetSpec.latest()));
      assertThat(end.all().get().get(output).offset()).as("three records and markers").isEqualTo(6);
      assertThat(client.offsets("reader")).isEqualTo(Map.of(EVENTS, 77L));
      assertThat(client.offsets("app")).isEqualTo(Map.of(EVENTS, 30L));
      assertThat(ShareQueue.accept(queue.consumer(), 2)).hasToString("[d#1, e#1]");
      checkMetadata(client.admin());
    }
  }

  @Test
  void movedBackupOfAReleaseIsReadContinuedAndRestored() throws Exception {
    ReleasedDataIT.extract("3d4232ef-moved", directory);
    var backups = new BackupDirectory(directory);
    List<String> options = new ArrayList<>(ReleasedDataIT.withoutExpiration());
    // At a new address, the backup waits until its last claim is two intervals old.
    options.addAll(backups.options(MovedBackupSampleData.KEEP_POINTS, "backup.interval.ms=1000"));
    BrokerFork broker = BrokerFork.start("data", FreePorts.next(), directory, options);
    PointRef old;
    try (var client = new BackupClient(broker.address(), Map.of())) {
      assertThat(TieredTopics.offset(client, HISTORY, OffsetSpec.earliestLocal()))
          .isGreaterThanOrEqualTo(TieredTopics.REMOTE);
      assertThat(TieredTopics.read(client, HISTORY)).isEqualTo(MovedBackupSampleData.ROWS);
      assertThat(epochAt(client, 0)).isLessThan(epochAt(client, SECOND_EPOCH));
      assertThat(client.offsets(GROUP)).isEqualTo(Map.of(HISTORY, MovedBackupSampleData.POSITION));
      checkTable(client);

      assertThat(client.verify(client.takePoint())).isEmpty();
      old = lastPointOfFirstEpoch(client);
    } finally {
      broker.kill();
    }

    try (ClusterFork cluster = backups.start(1, "restored");
        var client = new BackupClient(cluster)) {
      client.takePoint();
      client.restore(old, RestoreOptions.CLUSTER);

      assertThat(TieredTopics.read(client, HISTORY)).isEqualTo(MovedBackupSampleData.OLD_ROWS);
      assertThat(client.offsets(GROUP))
          .isEqualTo(Map.of(HISTORY, MovedBackupSampleData.OLD_POSITION));
      checkTable(client);
    }
  }

  private static int epochAt(BackupClient client, long offset) {
    try (var consumer = TieredTopics.consumer(client)) {
      consumer.assign(List.of(HISTORY));
      consumer.seek(HISTORY, offset);
      var records =
          BackupClient.eventually()
              .until(() -> consumer.poll(TieredTopics.POLL), it -> !it.isEmpty());
      return records.iterator().next().leaderEpoch().orElseThrow();
    }
  }

  private static PointRef lastPointOfFirstEpoch(BackupClient client) throws Exception {
    var request = new BackupAdminRequest.ListRestorePoints(Optional.empty());
    var backup = client.call(request).clusters().getFirst();
    for (var listed : backup.points().reversed()) {
      var point = new PointRef(backup.url(), listed.name());
      if (client.call(new BackupAdminRequest.DescribeRestorePoint(point)).topics().stream()
          .filter(it -> it.name().equals(HISTORY.topic()))
          .anyMatch(it -> it.partitions().getFirst().end() == SECOND_EPOCH)) {
        return point;
      }
    }
    throw new AssertionError("no point ends with the first epoch: " + backup);
  }

  private static void checkTable(BackupClient client) {
    int end = BackupSampleData.UPDATES;
    assertThat(client.read("table")).isEqualTo(Map.of(0, rows(end - BackupSampleData.KEYS, end)));
  }

  private static List<Row> rows(int from, int end) {
    return IntStream.range(from, end).mapToObj(i -> new Row(i, TIME_MS + i, "v" + i)).toList();
  }

  private static void checkMetadata(Admin admin) throws Exception {
    assertThat(admin.describeUserScramCredentials().description("alice").get().credentialInfos())
        .containsExactly(BackupSampleData.CREDENTIAL);
    assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
        .containsExactly(BackupSampleData.ACL);
    assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
        .isEqualTo(Map.of(BackupSampleData.ALICE, Map.of("producer_byte_rate", 12_345.0)));
    var table = new ConfigResource(ConfigResource.Type.TOPIC, "table");
    var group = new ConfigResource(ConfigResource.Type.GROUP, "jobs");
    var settings =
        admin.describeConfigs(List.of(table, group, BackupSampleData.BROKERS)).all().get();
    assertThat(settings.get(table).get("cleanup.policy").value()).isEqualTo("compact");
    assertThat(settings.get(group).get("share.auto.offset.reset").value()).isEqualTo("earliest");
    assertThat(settings.get(BackupSampleData.BROKERS).get("message.max.bytes").value())
        .isEqualTo("2000000");
  }
}

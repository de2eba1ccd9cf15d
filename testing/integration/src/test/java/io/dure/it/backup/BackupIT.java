package io.dure.it.backup;

import static io.dure.it.fixture.BackupClient.eventually;
import static io.dure.it.fixture.BackupClient.topicAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SecureFork;
import io.dure.it.release.ReleasedDataIT;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.test.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up broker processes to a directory, and restores them. */
class BackupIT {
  private static final TopicPartition INPUT = new TopicPartition("input", 0);

  private final BackupDirectory directory;

  BackupIT(@TempDir Path root) {
    directory = new BackupDirectory(root);
  }

  @Test
  void newClusterHasCommittedTransactionsAndGroupsAtEqualOffsets() throws Exception {
    PointRef point;
    Map<Integer, List<BackupClient.Row>> input;
    Map<Integer, List<BackupClient.Row>> output;
    try (ClusterFork source = directory.start(3, "source");
        var client = new BackupClient(source);
        var producer = client.producer(Map.of("transactional.id", "app"))) {
      client.create("input", 1, Map.of("retention.ms", "-1"));
      client.create("output", 3, Map.of());
      client.produce("input", 0, 500);
      producer.initTransactions();
      process(producer, 1);
      producer.commitTransaction();
      process(producer, 2);
      producer.abortTransaction();
      process(producer, 3);
      producer.commitTransaction();
      input = client.read("input");
      output = client.read("output");
      process(producer, 4);
      point = client.takePoint();
      producer.commitTransaction();
    }

    try (ClusterFork target = directory.start(3, "target");
        var client = new BackupClient(target);
        var producer = client.producer(Map.of("transactional.id", "app"))) {
      assertThat(client.restore(point, RestoreOptions.CLUSTER)).isEmpty();

      assertThat(client.read("input")).isEqualTo(input);
      assertThat(client.read("output")).isEqualTo(output);
      assertThat(client.offsets("app")).isEqualTo(Map.of(INPUT, 3L));
      producer.initTransactions();
      process(producer, 5);
      producer.commitTransaction();
      assertThat(client.values("output"))
          .containsExactly("1", "3", "5", "1", "3", "5", "1", "3", "5");
    }
  }

  /** Begins a transaction that writes to each partition of the output, and commits an offset. */
  @SuppressWarnings("removal") // a producer without a consumer has no other source of the metadata
  private static void process(KafkaProducer<String, String> producer, int number) throws Exception {
    producer.beginTransaction();
    for (int partition = 0; partition < 3; partition++) {
      producer.send(new ProducerRecord<>("output", partition, "key", "" + number)).get();
    }
    producer.sendOffsetsToTransaction(
        Map.of(INPUT, new OffsetAndMetadata(number)), new ConsumerGroupMetadata("app"));
  }

  @Test
  @Tag("soak")
  void topicIsRestoredBesideLiveOneWhileItsProducerRuns() throws Exception {
    try (ClusterFork cluster = directory.start(3, "source");
        var client = new BackupClient(cluster);
        var producer = client.producer(Map.of())) {
      client.create("orders", 1, Map.of("retention.ms", "-1"));
      // One batch for each record, so that the first sequence numbers are those of recent batches.
      for (int i = 0; i < 3; i++) {
        producer.send(new ProducerRecord<>("orders", "old" + i)).get();
      }
      PointRef point = client.takePoint();
      producer.send(new ProducerRecord<>("orders", "during")).get();
      assertThatThrownBy(() -> client.beginRestore(point, topicAs("orders", "orders")))
          .hasMessageContaining("Topic 'orders' exists");
      assertThatThrownBy(() -> client.beginRestore(point, RestoreOptions.CLUSTER))
          .hasMessageContaining("already has topics");

      client.restore(point, topicAs("orders", "copy"));
      // The copy knows this producer's sequence numbers, and would take its records for duplicates.
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("copy", "rejected")).get())
          .hasMessageContaining("Restart the producer");
      client.produce("copy", 0, 3);
      producer.send(new ProducerRecord<>("orders", "after")).get();

      List<String> copy = List.of("old0", "old1", "old2", "v0", "v1", "v2");
      assertThat(client.values("copy")).isEqualTo(copy);
      assertThat(client.values("orders"))
          .containsExactly("old0", "old1", "old2", "during", "after");
      client.restore(client.takePoint(), topicAs("copy", "second-copy"));
      assertThat(client.values("second-copy")).isEqualTo(copy);
    }
  }

  @Test
  @Tag("soak")
  void excludedTopicIsNotUploadedUntilItIsIncluded() throws Exception {
    try (ClusterFork cluster = directory.start(1, "source");
        var client = new BackupClient(cluster)) {
      client.create("scratch", 1, Map.of("backup.enable", "false"));
      client.produce("scratch", 0, 1_000);
      PointRef point = client.takePoint();

      assertThat(BackupDirectory.chunks(point.url(), client.id("scratch"))).isEmpty();
      assertThat(client.status().newest().orElseThrow().notices())
          .anyMatch(it -> it.contains("backup.enable=false"));
      assertThatThrownBy(() -> client.beginRestore(point, topicAs("scratch", "copy")))
          .hasMessageContaining("has no topic 'scratch'");

      client.set(ConfigResource.Type.TOPIC, "scratch", "backup.enable", "true");
      client.restore(client.takePoint(), topicAs("scratch", "copy"));
      assertThat(client.read("copy")).isEqualTo(client.read("scratch"));
    }
  }

  @Test
  @Tag("soak")
  void expiryDeletesOnlyObjectsThatNoPointNeeds() throws Exception {
    try (ClusterFork cluster = directory.start(1, "source", "backup.retention.ms=1000");
        var client = new BackupClient(cluster)) {
      client.create("input", 1, Map.of());
      client.produce("input", 0, 1_000);
      PointRef old = client.takePoint();
      List<Path> oldChunks = BackupDirectory.chunks(old.url(), client.id("input"));
      assertThat(oldChunks).isNotEmpty();
      client.produce("input", 1_000, 2_000);
      client.admin().deleteRecords(Map.of(INPUT, RecordsToDelete.beforeOffset(1_503))).all().get();

      eventually()
          .untilAsserted(() -> {
            client.takePoint();
            assertThat(oldChunks).noneMatch(Files::exists);
          });

      assertThatThrownBy(() -> client.beginRestore(old, topicAs("input", "copy")))
          .hasMessageContaining(old.name());
      client.restore(client.takePoint(), topicAs("input", "copy"));
      assertThat(client.read("copy")).isEqualTo(client.read("input"));
      assertThat(client.values("copy")).hasSize(497);
    }
  }

  @Test
  @Tag("soak")
  void purgedTopicLeavesTheStoreAndEarlierPointsRemainUsable() throws Exception {
    PointRef point;
    try (ClusterFork cluster = directory.start(1, "source");
        var client = new BackupClient(cluster)) {
      for (String topic : List.of("kept", "personal")) {
        client.create(topic, 2, Map.of());
        client.produce(topic, 0, 500);
      }
      point = client.takePoint();
      List<Path> chunks = BackupDirectory.chunks(point.url(), client.id("personal"));
      assertThat(chunks).isNotEmpty();

      SecureFork.assertSuccess(
          DureProcess.run(cluster.bootstrap(), "", "topic", "delete", "personal", "--purge"));
      eventually().untilAsserted(() -> assertThat(chunks).noneMatch(Files::exists));
      assertThat(client.verify(point)).isEmpty();
    }
    try (ClusterFork target = directory.start(1, "target");
        var client = new BackupClient(target)) {
      assertThat(client.restore(point, RestoreOptions.CLUSTER))
          .anyMatch(it -> it.startsWith("Purged") && it.contains("personal"));
      assertThat(client.admin().listTopics().names().get()).containsExactly("kept");
      assertThat(client.values("kept")).hasSize(500);
    }
  }

  @Test
  @Tag("soak")
  void restoredClusterWithSameUrlLeavesSourceBackupUnchanged() throws Exception {
    PointRef point;
    try (ClusterFork source = directory.start(1, "source");
        var client = new BackupClient(source)) {
      client.create("orders", 2, Map.of());
      client.produce("orders", 0, 500);
      client.takePoint();
      client.produce("orders", 500, 1_000);
      point = client.takePoint();
    }
    var before = BackupDirectory.contents(BackupDirectory.of(point.url()));

    try (ClusterFork target = directory.start(1, "target", "backup.retention.ms=1000");
        var client = new BackupClient(target)) {
      client.restore(point, RestoreOptions.CLUSTER);
      client.produce("orders", 1_000, 1_500);
      PointRef own = client.takePoint();
      assertThat(own.url()).isNotEqualTo(point.url());
      client.restore(own, topicAs("orders", "copy"));
      assertThat(client.values("copy")).hasSize(1_500);
      List<Path> chunks = BackupDirectory.chunks(own.url(), client.id("orders"));
      SecureFork.assertSuccess(
          DureProcess.run(target.bootstrap(), "", "topic", "delete", "orders", "--purge"));
      eventually()
          .untilAsserted(() -> {
            client.takePoint();
            assertThat(chunks).isNotEmpty().noneMatch(Files::exists);
            assertThat(BackupDirectory.of(own.url()).resolve("points/" + own.name()))
                .doesNotExist();
          });
      assertThat(client.call(new BackupAdminRequest.ListRestorePoints(Optional.empty())).clusters())
          .extracting(BackupAdminRequest.ClusterBackup::isOwn)
          .containsExactlyInAnyOrder(true, false);
    }

    assertThat(BackupDirectory.contents(BackupDirectory.of(point.url()))).isEqualTo(before);
  }

  @Test
  @Tag("soak")
  void migratedClusterBeginsItsBackup() throws Exception {
    ReleasedDataIT.extract("e10bb8d3", directory.root());
    int port = FreePorts.next();
    List<String> options = new ArrayList<>(ReleasedDataIT.withoutExpiration());
    options.addAll(directory.options());
    BrokerFork broker = BrokerFork.start("data", port, directory.root(), options);
    try (var client = new BackupClient("127.0.0.1:" + port, Map.of())) {
      broker.awaitReady();
      assertThat(client.verify(client.takePoint())).isEmpty();
    } finally {
      broker.kill();
    }
  }
}

package io.dure.it.backup;

import static io.dure.it.fixture.BackupClient.eventually;
import static io.dure.it.fixture.BackupClient.topicAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills brokers, damages objects and misconfigures the store of a backup. */
@Tag("soak")
class BackupFailuresIT {
  private static final int PARTITIONS = 6;
  private static final TopicPartition INPUT = new TopicPartition("input", 0);

  private final BackupDirectory directory;

  BackupFailuresIT(@TempDir Path root) {
    directory = new BackupDirectory(root);
  }

  @Test
  void pointsAroundKilledLeadersAndControllersHaveWholeTransactions() throws Exception {
    List<PointRef> points = new ArrayList<>();
    try (ClusterFork cluster = directory.start(3, "source", "backup.interval.ms=1000");
        var client = new BackupClient(cluster)) {
      client.create("input", 1, Map.of());
      client.create("output", PARTITIONS, Map.of());
      client.produce("input", 0, 20_000);
      var commits = new AtomicInteger();
      var isDone = new AtomicBoolean();
      var load = new FutureTask<>(() -> transact(client, commits, isDone), "done");
      Thread.ofPlatform().daemon().start(load);
      try {
        for (int round = 0; round < 3; round++) {
          int wanted = commits.get() + 10;
          eventually().until(() -> commits.get() >= wanted || load.isDone());
          int controller = client.status().controller().value();
          BrokerFork victim = cluster.broker(round == 1 ? controller % 3 + 1 : controller);
          client.request(true, false);
          victim.kill();
          points.add(client.takePoint());
          victim.restart();
          victim.awaitReady();
        }
        points.add(client.takePoint());
      } finally {
        isDone.set(true);
      }
      load.get(BackupClient.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    for (PointRef point : points) {
      try (ClusterFork target = directory.start(1, point.name());
          var client = new BackupClient(target)) {
        client.restore(point, RestoreOptions.CLUSTER);
        long position = client.offsets("app").get(INPUT);
        List<String> expected = LongStream.range(0, position).mapToObj(Long::toString).toList();
        assertThat(client.read("output").values())
            .hasSize(PARTITIONS)
            .allSatisfy(
                rows -> assertThat(rows).extracting(BackupClient.Row::value).isEqualTo(expected));
      }
    }
  }

  /** Writes each number to all partitions, in one transaction with the group's next offset. */
  @SuppressWarnings("removal") // a producer without a consumer has no other source of the metadata
  private static void transact(BackupClient client, AtomicInteger commits, AtomicBoolean isDone) {
    try (var producer = client.producer(Map.of("transactional.id", "app", "linger.ms", 0))) {
      producer.initTransactions();
      while (!isDone.get()) {
        producer.beginTransaction();
        for (int partition = 0; partition < PARTITIONS; partition++) {
          var _ = producer.send(new ProducerRecord<>("output", partition, "", "" + commits.get()));
        }
        producer.sendOffsetsToTransaction(
            Map.of(INPUT, new OffsetAndMetadata(commits.get() + 1L)),
            new ConsumerGroupMetadata("app"));
        producer.commitTransaction();
        commits.incrementAndGet();
      }
    }
  }

  /** Objects that are missing for a while keep the restore in the middle of each partition. */
  @Test
  void restoreResumesAfterLeadersAndControllerAreKilled() throws Exception {
    PointRef point;
    Map<Integer, List<BackupClient.Row>> rows;
    Uuid topic;
    List<Path> early;
    try (ClusterFork source = directory.start(3, "source");
        var client = new BackupClient(source)) {
      client.create("input", PARTITIONS, Map.of());
      client.produce("input", 0, 10_000);
      PointRef first = client.takePoint();
      topic = client.id("input");
      early = BackupDirectory.chunks(first.url(), topic);
      client.produce("input", 10_000, 60_000);
      client
          .admin()
          .alterConsumerGroupOffsets("app", Map.of(INPUT, new OffsetAndMetadata(7)))
          .all()
          .get();
      point = client.takePoint();
      rows = client.read("input");
    }
    // Listed only now, because the source merges chunks into further ones while it runs.
    List<Path> withheld = new ArrayList<>(BackupDirectory.chunks(point.url(), topic));
    withheld.removeAll(early);
    Path aside = directory.directory("aside");
    for (int i = 0; i < withheld.size(); i++) {
      Files.move(withheld.get(i), aside.resolve("" + i));
    }

    try (ClusterFork target = directory.start(3, "target");
        var client = new BackupClient(target)) {
      client.beginRestore(point, RestoreOptions.CLUSTER);
      killController(target, client);
      client.awaitRestore(it ->
          it.problem().isPresent()
              && it.progress().filter(done -> done.copiedOffsets() >= 10_000).isPresent());
      for (int node = 1; node <= 3; node++) {
        target.broker(node).kill();
      }
      for (int i = 0; i < withheld.size(); i++) {
        Files.move(aside.resolve("" + i), withheld.get(i));
      }
      for (int node = 1; node <= 3; node++) {
        target.broker(node).restart();
      }
      killController(target, client);

      client.awaitRestore(it -> it.phase() == BackupStatus.Phase.FINISHED);
      assertThat(client.read("input")).isEqualTo(rows);
      assertThat(client.offsets("app")).isEqualTo(Map.of(INPUT, 7L));
    }
  }

  private static void killController(ClusterFork cluster, BackupClient client) {
    BrokerFork controller = cluster.broker(client.status().controller().value());
    controller.kill();
    controller.restart();
    controller.awaitReady();
  }

  @ParameterizedTest
  @ValueSource(strings = {"flipped", "truncated", "missing"})
  void damagedObjectIsNamedAndFullPointReplacesIt(String damage) throws Exception {
    try (ClusterFork cluster = directory.start(1, "source");
        var client = new BackupClient(cluster)) {
      client.create("input", 1, Map.of());
      for (int i = 0; i < 3; i++) {
        client.produce("input", 300 * i, 300 * (i + 1));
        client.takePoint();
      }
      PointRef point = client.takePoint();
      Path chunk = BackupDirectory.chunks(point.url(), client.id("input")).get(1);
      byte[] bytes = Files.readAllBytes(chunk);
      bytes[100] ^= 1;
      switch (damage) {
        case "flipped" -> Files.write(chunk, bytes);
        case "truncated" -> Files.write(chunk, Arrays.copyOf(bytes, 90));
        default -> Files.delete(chunk);
      }
      // The end of a key is unknown without the object.
      String name = chunk.toString().replaceFirst("(_\\d+){4}$", "");

      assertThat(client.verify(point)).singleElement().asString().contains(name);
      UUID id = client.beginRestore(point, topicAs("input", "copy")).id().orElseThrow();
      BackupStatus.Restore restore = client.awaitRestore(it -> it.problem().isPresent());
      assertThat(restore.problem().orElseThrow().text()).contains(name);
      assertThat(restore.phase()).isEqualTo(BackupStatus.Phase.RUNNING);

      client.call(new BackupAdminRequest.CancelRestore(id));
      assertThat(client.admin().listTopics().names().get()).containsExactly("input");
      client.restore(client.awaitPoint(client.request(true, false)), topicAs("input", "copy"));
      assertThat(client.read("copy")).isEqualTo(client.read("input"));
    }
  }

  @Test
  void copyOfDataDirectoryDoesNotWriteUntilItTakesOver() throws Exception {
    try (ClusterFork source = directory.start(1, "source");
        var client = new BackupClient(source)) {
      client.create("input", 1, Map.of());
      client.produce("input", 0, 500);
      client.takePoint();
      assertThat(source.broker(1).stop()).isZero();
      Path target = directory.directory("copy").resolve("node1");
      try (Stream<Path> files = Files.walk(source.data(1))) {
        for (Path file : files.toList()) {
          Files.copy(
              file,
              target.resolve(source.data(1).relativize(file)),
              StandardCopyOption.COPY_ATTRIBUTES);
        }
      }

      // First only the address reveals the copy, and then the original's next claim does.
      assertCopyDoesNotWrite("new addresses");
      source.broker(1).restart();
      client.produce("input", 500, 600);
      client.takePoint();
      source.broker(1).kill();
      assertCopyDoesNotWrite("Another cluster with the same ID");
    }
    try (ClusterFork copy = directory.start(1, "copy");
        var client = new BackupClient(copy)) {
      client.restore(client.awaitPoint(client.request(false, true)), topicAs("input", "restored"));
      assertThat(client.read("restored")).isEqualTo(client.read("input"));
    }
  }

  private void assertCopyDoesNotWrite(String reason) throws IOException {
    var before = BackupDirectory.contents(directory.store());
    try (ClusterFork copy = directory.start(1, "copy", "backup.retention.ms=1000");
        var client = new BackupClient(copy)) {
      client.produce("input", 10_000, 12_000);
      assertThat(client.failPoint().text()).contains(reason, "--take-over");
    }
    assertThat(BackupDirectory.contents(directory.store())).isEqualTo(before);
  }

  @Test
  void brokersWithDifferentDirectoriesTakeNoPointAndServeClients() throws Exception {
    String url = "backup.url=file://" + directory.store() + "/{node}";
    try (ClusterFork cluster = directory.start(3, "source", url);
        var client = new BackupClient(cluster)) {
      client.create("input", PARTITIONS, Map.of());
      client.produce("input", 0, 5_000);

      assertThat(client.failPoint().text()).contains("backup.url");
      assertThat(client.status().points()).isZero();
      assertThat(client.values("input")).hasSize(5_000);
    }
  }
}

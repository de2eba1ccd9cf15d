package io.dure.it.queue;

import static io.dure.it.fixture.ShareQueue.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.ShareQueue;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long locks, many deliveries, and retention of the records of queues, with real clients. */
@Tag("soak")
class LongJobsIT {
  private static final String FREQUENT_CHECKS = "log.retention.check.interval.ms=200";

  /** Covers several checks of retention and of queues. */
  private static final Duration SEVERAL_CHECKS = Duration.ofSeconds(5);

  @TempDir Path directory;

  @Test
  void lockOutlastsTheIdleTimeoutOfConnectionsAndThePollInterval() throws Exception {
    try (var cluster = ClusterFork.start(1, directory, "connections.max.idle.ms=4000");
        var queue = new ShareQueue(cluster.bootstrap(), "slow")) {
      queue.create();
      dure(cluster, "queue create slow --topic slow --lock 12h");
      queue.send("job");
      var worker = queue.consumer("max.poll.interval.ms=1000", "connections.max.idle.ms=-1");
      var record = ShareQueue.hold(worker).getFirst();
      assertThat(worker.acquisitionLockTimeoutMs()).contains(43_200_000);

      await()
          .during(Duration.ofSeconds(10))
          .atMost(ShareQueue.TIMEOUT)
          .until(() -> queue.awaitStatus(_ -> true).inFlight() == 1);
      worker.acknowledge(record);
      ShareQueue.commit(worker);

      queue.awaitCompleted(1);
      worker.close();

      // The manual warns of the client's own idle timeout.
      queue.send("next");
      var impatient = queue.consumer("connections.max.idle.ms=1000");
      ShareQueue.hold(impatient);
      queue.awaitStatus(it -> it.inFlight() == 0);
      impatient.close();

      String job = "sleep 10; echo $DURE_DELIVERY_COUNT";
      var shell =
          DureProcess.run(
              cluster.bootstrap(),
              "",
              "consume",
              "slow",
              "--queue",
              "slow",
              "--max",
              "1",
              "--exec",
              job);
      assertThat(shell.status()).as(shell.errors()).isZero();
      assertThat(shell.out()).isEqualTo("2\n");
      queue.awaitCompleted(2);
    }
  }

  @Test
  void recordIsDeliveredHundredsOfTimes() throws Exception {
    try (var cluster = ClusterFork.start(1, directory);
        var queue = new ShareQueue(cluster.bootstrap(), "patient")) {
      queue.create();
      dure(cluster, "queue create patient --topic patient --delivery-limit 300");
      queue.send("job");

      var worker = queue.consumer();
      ShareQueue.process(worker, 280, _ -> AcknowledgeType.RELEASE);
      cluster.broker(1).kill();
      worker.close(Duration.ZERO);
      cluster.broker(1).restart();
      var deliveries = ShareQueue.process(queue.consumer(), 20, _ -> AcknowledgeType.RELEASE);

      assertThat(deliveries.getLast().count()).isEqualTo(300);
      assertThat(queue.awaitCompleted(1).failed()).isEqualTo(1);
    }
  }

  @Test
  void retentionSparesRecordsAcrossFailoversUntilTheQueueReleasesThem() throws Exception {
    try (var cluster = ClusterFork.start(3, directory, FREQUENT_CHECKS);
        var queue = new ShareQueue(cluster.bootstrap(), "kept")) {
      cluster.create("kept", List.of(1, 2, 3), spared("1000000"));
      dure(cluster, "queue create kept --topic kept");
      queue.admin.createPartitions(Map.of("kept", NewPartitions.increaseTo(2))).all().get();
      queue.send(new ProducerRecord<>("kept", 0, "k", "first"));
      queue.send(new ProducerRecord<>("kept", 1, "k", "unread"));
      assertKept(queue, 0, 0);

      cluster.broker(1).kill();
      assertKept(queue, 0, 0);
      cluster.broker(1).restart();
      cluster.broker(2).freeze();
      assertKept(queue, 0, 0);
      cluster.broker(2).resume();
      assertKept(queue, 1, 0);

      var worker = queue.consumer();
      assertThat(ShareQueue.accept(worker, 2)).hasSize(2);
      worker.close();
      until("completed records", () -> start(queue, 0) == 1 && start(queue, 1) == 1);

      queue.send(new ProducerRecord<>("kept", 0, "k", "skipped"));
      assertKept(queue, 0, 1);
      dure(cluster, "queue reset kept --to latest --yes");
      until("a reset", () -> start(queue, 0) == 2);

      queue.send(new ProducerRecord<>("kept", 0, "k", "abandoned"));
      dure(cluster, "queue delete kept");
      until("a deleted queue", () -> start(queue, 0) == 3);
    }
  }

  @Test
  void sizeLimitDeleteRecordsAndAFullDiskOverrideTheQueue() throws Exception {
    try (var cluster = ClusterFork.start(1, directory, FREQUENT_CHECKS);
        var queue = new ShareQueue(cluster.bootstrap(), "big")) {
      cluster.create("big", List.of(1), spared("1500000"));
      dure(cluster, "queue create big --topic big");
      for (int i = 0; i < 5; i++) {
        queue.send("x".repeat(600_000)); // one segment each
      }
      until("the size limit", () -> start(queue, 0) == 2);
      assertKept(queue, 0, 2);

      queue
          .admin
          .deleteRecords(Map.of(queue.partition(), RecordsToDelete.beforeOffset(3)))
          .all()
          .get();
      assertKept(queue, 0, 3);

      cluster.broker(1).kill();
      cluster.broker(1).restart(List.of("-c", "disk.reserve.bytes=" + (1L << 50)));
      until("a full disk", () -> start(queue, 0) == 5);
    }
  }

  @Test
  void lossIsReportedWithoutWorkers() throws Exception {
    try (var cluster = ClusterFork.start(1, directory, FREQUENT_CHECKS, "console=127.0.0.1:0");
        var queue = new ShareQueue(cluster.bootstrap(), "lost")) {
      queue.create();
      dure(cluster, "queue create lost --topic lost");
      queue.admin.createPartitions(Map.of("lost", NewPartitions.increaseTo(2))).all().get();
      for (int partition : List.of(0, 0, 0, 1, 1)) {
        queue.send(new ProducerRecord<>("lost", partition, "k", "job"));
      }
      queue.configure(new ConfigResource(ConfigResource.Type.TOPIC, "lost"), "retention.ms=1");

      for (String line :
          List.of("lost-0: 3 offsets were deleted", "lost-1: 2 offsets were deleted")) {
        until(line, () -> Files.readString(directory.resolve("node1.log")).contains(line));
      }
      URI metrics = URI.create(cluster.broker(1).console() + "/metrics");
      try (InputStream page = metrics.toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
            .containsPattern("dure_queue_deleted_records_total\\{group=\"lost\"} 5\\b");
      }
      assertThat(dure(cluster, "queue describe lost")).contains("5 records deleted");
      assertThat(DureProcess.run(cluster.bootstrap(), "", "doctor").out())
          .contains("5 records were deleted");
    }
  }

  @Test
  void defaultRetentionSparesOnlyUncompletedRecords() throws Exception {
    long expiredMs = System.currentTimeMillis() - Duration.ofDays(8).toMillis();
    try (var cluster = ClusterFork.start(1, directory, FREQUENT_CHECKS);
        var queue = new ShareQueue(cluster.bootstrap(), "old")) {
      queue.create();
      dure(cluster, "queue create old --topic old");
      queue.send(new ProducerRecord<>("old", 0, expiredMs, "k", "job"));
      assertKept(queue, 0, 0);

      dure(cluster, "consume old --queue old --to-end");
      until("the deletion", () -> start(queue, 0) == 1);
    }
  }

  private static Map<String, String> spared(String bytes) {
    return Map.of("retention.ms", "1", "segment.bytes", "1048576", "share.retention.bytes", bytes);
  }

  private static void assertKept(ShareQueue queue, int partition, long start) {
    await()
        .during(SEVERAL_CHECKS)
        .atMost(ShareQueue.TIMEOUT)
        .ignoreExceptions() // while a leader is being elected
        .until(() -> start(queue, partition) == start);
  }

  private static long start(ShareQueue queue, int index) throws Exception {
    var partition = new TopicPartition(queue.name, index);
    var offsets = queue.admin.listOffsets(Map.of(partition, OffsetSpec.earliest()));
    return offsets.partitionResult(partition).get().offset();
  }

  private static String dure(ClusterFork cluster, String command) throws Exception {
    var result = DureProcess.run(cluster.bootstrap(), "", command.split(" "));
    assertThat(result.status()).as(result.errors()).isZero();
    return result.out() + result.errors();
  }
}

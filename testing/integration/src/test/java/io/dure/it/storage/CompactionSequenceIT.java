package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ReplicaFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a replica that missed an abort marker and a tombstone for longer than {@code
 * delete.retention.ms} serves the same committed records as the other replicas, both after being
 * offline and after its directory is restored from an old backup.
 */
@Tag("soak")
class CompactionSequenceIT {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final long DELETE_RETENTION_MS = 200;
  private static final Map<String, String> COMMITTED = Map.of("committed", "value");

  @Test
  @Tag("check")
  void returningReplicaServesOnlyCommittedRecords(@TempDir Path directory) throws Exception {
    try (ClusterFork cluster =
            ClusterFork.start(
                3,
                directory,
                "log.cleaner.backoff.ms=50",
                "transaction.state.log.num.partitions=1");
        Admin admin = cluster.admin();
        var producer =
            new KafkaProducer<>(
                Map.<String, Object>of(
                    "bootstrap.servers", cluster.bootstrap(), "transactional.id", "id"),
                new StringSerializer(),
                new StringSerializer())) {
      cluster.create(
          "t",
          List.of(1, 2, 3),
          Map.of(
              "cleanup.policy", "compact",
              "delete.retention.ms", Long.toString(DELETE_RETENTION_MS),
              "segment.ms", "200",
              "min.cleanable.dirty.ratio", "0"));
      producer.initTransactions();
      commit(producer, "deleted", "value");
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("t", "aborted", "value")).get();
      await("broker 1 has the open transaction", () -> hasKey(cluster, 1, "aborted"));

      cluster.broker(1).kill();
      Path replica = cluster.data(1).resolve("t-0");
      Path backup = directory.resolve("backup");
      copy(replica, backup);
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("t", "deleted", null)).get();
      producer.commitTransaction();
      commitUntil(producer, "the abort is compacted", () -> !hasKey(cluster, 2, "aborted"));
      long expiredMs = System.currentTimeMillis() + 10 * DELETE_RETENTION_MS;
      commitUntil(producer, "markers have expired", () -> System.currentTimeMillis() > expiredMs);
      restartAsLeader(cluster, admin);
      assertThat(readCommitted(cluster)).isEqualTo(COMMITTED);

      commitUntil(
          producer,
          "the tombstone is purged",
          () -> !hasKey(cluster, 2, "deleted") && !hasKey(cluster, 3, "deleted"));
      cluster.broker(1).kill();
      ReplicaFiles.delete(replica);
      copy(backup, replica);
      restartAsLeader(cluster, admin);
      assertThat(readCommitted(cluster)).isEqualTo(COMMITTED);
    }
  }

  private static void commit(KafkaProducer<String, String> producer, String key, String value)
      throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("t", key, value)).get();
    producer.commitTransaction();
  }

  private static void commitUntil(
      KafkaProducer<String, String> producer, String what, Callable<Boolean> condition) {
    await(
        what,
        () -> {
          commit(producer, "committed", "value");
          return condition.call();
        });
  }

  /**
   * Waits for the condition and ignores I/O errors, because compaction may replace a file while it
   * is being read.
   */
  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(Duration.ofSeconds(60))
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(condition);
  }

  private static boolean hasKey(ClusterFork cluster, int node, String key) throws IOException {
    for (Path segment : ReplicaFiles.segments(cluster.data(node).resolve("t-0"))) {
      if (new String(Files.readAllBytes(segment), StandardCharsets.ISO_8859_1).contains(key)) {
        return true;
      }
    }
    return false;
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }

  private static void restartAsLeader(ClusterFork cluster, Admin admin) {
    awaitLeader(admin, false);
    cluster.broker(1).restart();
    cluster.broker(1).awaitReady();
    awaitLeader(admin, true);
  }

  private static void awaitLeader(Admin admin, boolean isBrokerOne) {
    Awaitility.await(isBrokerOne ? "broker 1 leads" : "another broker leads")
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .until(() -> {
          if (isBrokerOne) {
            admin
                .electLeaders(ElectionType.PREFERRED, Set.of(PARTITION))
                .partitions()
                .get(10, TimeUnit.SECONDS);
          }
          var topic = admin.describeTopics(List.of("t")).allTopicNames().get(10, TimeUnit.SECONDS);
          return (topic.get("t").partitions().getFirst().leader().id() == 1) == isBrokerOne;
        });
  }

  /** Returns the last value of each key, as seen by a {@code read_committed} consumer. */
  private static Map<String, String> readCommitted(ClusterFork cluster) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.address(1), "isolation.level", "read_committed");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
      Map<String, String> values = new TreeMap<>();
      await(
          "the consumer reaches the end",
          () -> {
            consumer
                .poll(Duration.ofMillis(100))
                .forEach(record -> values.compute(record.key(), (_, _) -> record.value()));
            return consumer.position(PARTITION) >= end;
          });
      return values;
    }
  }
}

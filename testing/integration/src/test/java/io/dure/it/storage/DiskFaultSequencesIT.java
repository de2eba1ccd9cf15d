package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ReplicaFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests fault sequences with one faulty disk on real broker processes. Each three-broker sequence
 * ends with the worst restart order: the damaged broker and a stale broker start before the intact
 * broker.
 */
@Timeout(300)
@Tag("soak")
class DiskFaultSequencesIT {
  /**
   * Disables the wait for a missing replica, which would hide the data loss that these sequences
   * try to cause.
   */
  private static final String NO_WAIT = "unclean.restart.wait.ms=0";

  private static final int INTACT = 1;
  private static final int DAMAGED = 2;
  private static final int STALE = 3;
  private static final String TOPIC = "t";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** Longer than the two seconds after which a replica stores its durable end offset. */
  private static final Duration DURABLE_END_STORED = Duration.ofSeconds(3);

  /** Long enough for two running brokers to elect a leader, if they were incorrectly allowed to. */
  private static final Duration ELECTION = Duration.ofSeconds(3);

  @TempDir Path directory;

  private List<TopicPartition> partitions = List.of();
  private final List<String> acknowledged = new ArrayList<>();

  @Test
  void singleBrokerReplaysJournalAfterRemountWithoutReboot() throws Throwable {
    try (var volume = LoopVolume.mount(directory);
        var cluster = ClusterFork.start(1, volume.path(), NO_WAIT)) {
      createTopic(cluster, 30, 1);
      produce(cluster, 20);
      cluster.broker(1).kill();

      volume.remount();
      cluster.broker(1).restart();

      assertNoRecordIsLost(cluster);
    }
  }

  @Test
  void replicaReplaysJournalAfterRemountWithoutReboot() throws Throwable {
    try (var volume = LoopVolume.mount(directory)) {
      Path data = Files.createDirectory(volume.path().resolve("data"));
      Files.createSymbolicLink(directory.resolve("node" + DAMAGED), data);
      try (var cluster = ClusterFork.start(3, directory, NO_WAIT)) {
        createTopic(cluster, 30, 3);
        stop(cluster, STALE);
        produce(cluster, 20);
        cluster.broker(INTACT).kill();
        cluster.broker(DAMAGED).kill();

        volume.remount();

        restartInWorstOrder(cluster);
        assertNoRecordIsLost(cluster);
      }
    }
  }

  @Test
  void zeroedSectorInReplicaStatesLosesNoRecord() throws Exception {
    try (var cluster = ClusterFork.start(3, directory, NO_WAIT)) {
      Path states = cluster.data(DAMAGED).resolve("replica-states");
      createTopic(cluster, 30, 3);
      restart(cluster, DAMAGED);
      produce(cluster, 1);
      int nextSector = ReplicaFiles.lastWrittenSector(states) + 1;
      restart(cluster, INTACT);
      stop(cluster, STALE);
      produce(cluster, 1);
      cluster.broker(INTACT).kill();
      stop(cluster, DAMAGED);

      ReplicaFiles.zeroSector(states, nextSector);

      restartInWorstOrder(cluster);
      assertNoRecordIsLost(cluster);
    }
  }

  @Test
  void restoredPartitionDirectoryIsDetectedRightAfterJoiningAnEpoch() throws Exception {
    try (var cluster = ClusterFork.start(3, directory, NO_WAIT)) {
      Path partition = cluster.data(DAMAGED).resolve(TOPIC + "-0");
      Path backup = directory.resolve("backup");
      createTopic(cluster, 1, 3);
      produce(cluster, 5);
      stop(cluster, DAMAGED);
      ReplicaFiles.copy(partition, backup);
      cluster.broker(DAMAGED).restart();
      awaitInSync(cluster, 3);
      produce(cluster, 20);
      Thread.sleep(DURABLE_END_STORED);
      PartitionId id = firstPartition(cluster);
      cluster.close();
      int joined = ReplicaFiles.storedState(cluster.data(DAMAGED), id).joinedEpoch();
      cluster.broker(INTACT).restart();
      cluster.broker(DAMAGED).restart();
      await("a later epoch is joined")
          .pollInterval(Duration.ofMillis(10))
          .atMost(TIMEOUT)
          .until(() -> ReplicaFiles.storedState(cluster.data(DAMAGED), id).joinedEpoch() > joined);
      cluster.broker(DAMAGED).kill();
      cluster.broker(INTACT).kill();

      ReplicaFiles.delete(partition);
      Files.move(backup, partition);

      restartInWorstOrder(cluster);
      assertNoRecordIsLost(cluster);
    }
  }

  /** With this many partitions, most logs are not flushed until long after their last append. */
  @Test
  void batchesRemovedFromSegmentsAreRestoredFromJournal() throws Exception {
    try (var cluster = ClusterFork.start(3, directory, NO_WAIT)) {
      createTopic(cluster, 300, 3);
      stop(cluster, STALE);
      produce(cluster, 12);
      Thread.sleep(DURABLE_END_STORED);
      cluster.close();

      for (TopicPartition partition : partitions) {
        ReplicaFiles.removeLastBatch(cluster.data(DAMAGED).resolve(partition.toString()));
      }

      restartInWorstOrder(cluster);
      assertNoRecordIsLost(cluster);
    }
  }

  private static void stop(ClusterFork cluster, int node) throws InterruptedException {
    assertThat(cluster.broker(node).stop()).as("exit status of broker %d", node).isZero();
  }

  private void restart(ClusterFork cluster, int node) throws InterruptedException {
    stop(cluster, node);
    cluster.broker(node).restart();
    cluster.broker(node).awaitReady();
    awaitInSync(cluster, 3);
  }

  private static void restartInWorstOrder(ClusterFork cluster) throws InterruptedException {
    cluster.broker(DAMAGED).restart();
    cluster.broker(STALE).restart();
    cluster.broker(DAMAGED).awaitReady();
    cluster.broker(STALE).awaitReady();
    Thread.sleep(ELECTION);
    cluster.broker(INTACT).restart();
    cluster.broker(INTACT).awaitReady();
  }

  private void createTopic(ClusterFork cluster, int count, int replicas) throws Exception {
    partitions = IntStream.range(0, count).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    try (Admin admin = cluster.admin()) {
      admin.createTopics(List.of(new NewTopic(TOPIC, count, (short) replicas))).all().get();
    }
    awaitInSync(cluster, replicas);
  }

  /** Waits until every partition has a leader and exactly the given number of in-sync replicas. */
  private void awaitInSync(ClusterFork cluster, int replicas) {
    try (Admin admin = cluster.admin()) {
      await(replicas + " replicas in sync")
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() ->
              describe(admin).stream()
                  .allMatch(it -> it.leader() != null && it.isr().size() == replicas));
    }
  }

  private static List<TopicPartitionInfo> describe(Admin admin) throws Exception {
    var topics = admin.describeTopics(List.of(TOPIC)).allTopicNames();
    return topics.get(5, TimeUnit.SECONDS).get(TOPIC).partitions();
  }

  private static PartitionId firstPartition(ClusterFork cluster) throws Exception {
    try (Admin admin = cluster.admin()) {
      var id = admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).topicId();
      var uuid = new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
      return new PartitionId(new TopicId(uuid), 0);
    }
  }

  /** Appends the given number of single-record batches to every partition. */
  private void produce(ClusterFork cluster, int batches) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int batch = 0; batch < batches; batch++) {
        String value = "record " + acknowledged.size();
        List<Future<RecordMetadata>> sent =
            partitions.stream()
                .map(it -> producer.send(new ProducerRecord<>(TOPIC, it.partition(), "", value)))
                .toList();
        for (Future<RecordMetadata> response : sent) {
          response.get();
        }
        acknowledged.add(value);
      }
    }
  }

  private void assertNoRecordIsLost(ClusterFork cluster) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      long total = (long) partitions.size() * acknowledged.size();
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, TIMEOUT);
      assertThat(ends.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(total);
      consumer.assign(partitions);
      Map<Integer, List<String>> read = new HashMap<>();
      await("all records are read")
          .pollInSameThread()
          .atMost(TIMEOUT)
          .until(() -> {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
              read.computeIfAbsent(record.partition(), _ -> new ArrayList<>()).add(record.value());
            }
            return read.values().stream().mapToInt(List::size).sum() >= total;
          });
      assertThat(read.values()).containsOnly(acknowledged);
    }
  }
}

package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.RawConnection;
import io.dure.it.fixture.SecureFork;
import io.dure.it.storage.DiskThrottle;
import io.dure.it.storage.LoopVolume;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that planned leader moves are invisible in the records of producers without idempotence.
 */
class PlannedMovesIT {
  private static final int PARTITIONS = 8;

  /** Four times what a connection may have in flight, and few enough for its receive buffer. */
  private static final int BACKLOG_REQUESTS = 400;

  /** The producer offers ten times its quota. */
  private static final int THROTTLED_RECORD_BYTES = 4_000;

  private static final double QUOTA_BYTES_PER_SECOND = 100_000;
  private static final int THROTTLED_RECORDS = 1_500;
  private static final int CROWD = 1_500;
  private static final String CLIENT_ID = "writer";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void joinDrainAndRestartNeitherLoseRepeatNorReorderRecords() throws Throwable {
    runWithoutFailover(PlannedMovesIT::joinDrainAndRestart);
  }

  /**
   * A busy machine can pause a broker for long enough to have it replaced, which is not a planned
   * move. A scenario that fails after such a failover runs once more, and must then pass.
   */
  private void runWithoutFailover(ThrowingConsumer<Path> scenario) throws Throwable {
    Path first = Files.createDirectory(directory.resolve("first"));
    try {
      scenario.accept(first);
    } catch (AssertionError e) {
      if (!hadSilentBroker(first)) {
        throw e;
      }
      scenario.accept(Files.createDirectory(directory.resolve("second")));
    }
  }

  private static boolean hadSilentBroker(Path cluster) throws IOException {
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(cluster, "node*.log")) {
      for (Path log : logs) {
        if (Files.readString(log).contains("has been silent for")) {
          return true;
        }
      }
    }
    return false;
  }

  private static void joinDrainAndRestart(Path directory) throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        Admin admin = cluster.admin();
        var unacknowledged = new Writer(cluster, "acks0", Map.of("acks", "0"));
        // A retry can overtake another, whatever the broker does.
        var acknowledged =
            new Writer(
                cluster,
                "acks1",
                Map.of("acks", "1", "max.in.flight.requests.per.connection", 1))) {
      List<Writer> writers = List.of(unacknowledged, acknowledged);
      writers.forEach(Writer::awaitMore);

      cluster.join(directory);
      awaitPartitions(admin, all -> all.stream().anyMatch(it -> isLedBy(it, 4)));
      writers.forEach(Writer::awaitMore);

      SecureFork.assertSuccess(DureProcess.run(cluster.bootstrap(), "", "broker", "drain", "1"));
      awaitPartitions(admin, all -> all.stream().noneMatch(it -> isLedBy(it, 1)));
      writers.forEach(Writer::awaitMore);

      // Broker 1 has sent its producers away. Broker 2 leads partitions.
      for (int node : List.of(1, 2)) {
        assertThat(cluster.broker(node).stop()).isZero();
        cluster.broker(node).restart();
        cluster.broker(node).awaitReady();
        awaitPartitions(admin, all -> all.stream().allMatch(it -> it.isr().size() >= 3));
        writers.forEach(Writer::awaitMore);
      }

      for (Writer writer : writers) {
        writer.assertEachRecordIsStoredOnceInOrder();
      }
    }
  }

  @Test
  @Tag("soak")
  void drainedBrokerCanBeSwitchedOff() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        var unacknowledged = new Writer(cluster, "acks0", Map.of("acks", "0"));
        var acknowledged = new Writer(cluster, "acks1", Map.of("acks", "1"))) {
      List<Writer> writers = List.of(unacknowledged, acknowledged);
      writers.forEach(Writer::awaitMore);

      SecureFork.assertSuccess(dure(cluster, "broker drain 1"));
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> dure(cluster, "broker can-stop 1").status() == 0);
      cluster.broker(1).freeze();
      writers.forEach(Writer::awaitMore);
      cluster.broker(1).kill();
      writers.forEach(Writer::awaitMore);

      for (Writer writer : writers) {
        writer.assertEachRecordIsStoredOnceInOrder();
      }
    }
  }

  /** The connection names no library, so the broker cannot know that it would retry. */
  @Test
  @Tag("soak")
  void drainWaitsForAnUnknownProducerUntilItStopsWriting() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        var producer = new RawConnection(cluster.port(1));
        Admin admin = cluster.admin();
        ExecutorService operator = Executors.newCachedThreadPool()) {
      cluster.create("backlog", List.of(1, 2, 3), Map.of());
      await().atMost(Duration.ofSeconds(60)).until(() -> write(producer) >= 0);

      var drain = operator.submit(() -> dure(cluster, "broker drain 1"));
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> write(producer) >= 0 && leaderOfBacklog(admin) > 1);
      await()
          .during(Duration.ofSeconds(10))
          .atMost(Duration.ofSeconds(20))
          .until(() -> write(producer) >= 0 && !drain.isDone());
      var early = operator.submit(() -> dure(cluster, "broker can-stop 1"));
      await().atMost(Duration.ofSeconds(60)).until(() -> write(producer) >= 0 && early.isDone());
      assertThat(early.get().status()).isOne();
      assertThat(early.get().out()).contains("must not be stopped now", "serves 1 producer");

      SecureFork.assertSuccess(drain.get());
      SecureFork.assertSuccess(dure(cluster, "broker can-stop 1"));
    }
  }

  @Test
  @Tag("soak")
  void throttledProducerKeepsItsOrderInAMove() throws Exception {
    Map<String, Object> settings = Map.of("acks", "1", "metadata.max.age.ms", 3_000);
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        Admin admin = cluster.admin();
        var writer = new Writer(cluster, "acks1", settings, THROTTLED_RECORD_BYTES)) {
      throttle(admin, writer);

      rotateLeaders(admin, "acks1");
      writer.awaitCompleted(writer.completed.get() + THROTTLED_RECORDS / 2);

      setQuota(admin, Optional.empty());
      writer.assertEachRecordIsStoredOnceInOrder();
    }
  }

  @Test
  @Tag("soak")
  void throttledProducerLosesNothingInARestart() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        Admin admin = cluster.admin();
        var writer = new Writer(cluster, "acks0", Map.of("acks", "0"), THROTTLED_RECORD_BYTES)) {
      throttle(admin, writer);

      assertThat(cluster.broker(1).stop()).isZero();

      setQuota(admin, Optional.empty());
      writer.awaitMore();
      writer.assertEachRecordIsStoredOnceInOrder();
    }
  }

  /** The three brokers share a device of 30 MB/s, and a crowd keeps 24 MB in flight. */
  @Test
  @Tag("soak")
  void moveRepeatsNoRecordWhileManyConnectionsSaturateTheDisks() throws Exception {
    try (var volume = LoopVolume.mount(directory.resolve("device"));
        var throttle = DiskThrottle.of(volume, 30_000_000);
        ClusterFork cluster = startOn(volume);
        Admin admin = cluster.admin()) {
      for (int node = 1; node <= 3; node++) {
        cluster.broker(node).stop();
        cluster.broker(node).restartWithWrapper(throttle.wrapper());
        cluster.broker(node).awaitReady();
      }
      cluster.create("backlog", List.of(1, 2, 3), Map.of());
      await().atMost(Duration.ofSeconds(60)).until(() -> leaderOfBacklog(admin) == 1);
      var answered = new AtomicInteger();
      ExecutorService crowd = Executors.newVirtualThreadPerTaskExecutor();
      try (var writer = new Writer(cluster, "acks1", Map.of("acks", "1"))) {
        writer.awaitMore();
        for (int i = 0; i < CROWD; i++) {
          var connection = new RawConnection(cluster.port(1));
          var _ = crowd.submit(() -> flood(connection, answered));
        }
        await().atMost(Duration.ofMinutes(2)).until(() -> answered.get() > 2 * CROWD);

        rotateLeaders(admin, "acks1");
        writer.awaitMore();

        crowd.shutdownNow();
        writer.assertEachRecordIsStoredOnceInOrder();
      } finally {
        crowd.shutdownNow();
      }
    }
  }

  private ClusterFork startOn(LoopVolume volume) throws IOException {
    for (String node : List.of("node1", "node2", "node3")) {
      Files.createSymbolicLink(
          directory.resolve(node), Files.createDirectory(volume.path().resolve(node)));
    }
    return ClusterFork.start(3, directory);
  }

  private static int flood(RawConnection connection, AtomicInteger answered) throws IOException {
    try (connection) {
      while (!Thread.interrupted()) {
        connection.sendAndReceive(ApiKeys.PRODUCE, 9, request(1, 16_000));
        answered.incrementAndGet();
      }
    }
    return answered.get();
  }

  /** Returns when the producer has sent several seconds' worth of its quota. */
  private static void throttle(Admin admin, Writer writer) throws Exception {
    writer.awaitMore();
    setQuota(admin, Optional.of(QUOTA_BYTES_PER_SECOND));
    int target = writer.sent.get() + THROTTLED_RECORDS;
    await().atMost(Duration.ofSeconds(60)).until(() -> writer.sent.get() >= target);
  }

  private static void setQuota(Admin admin, Optional<Double> bytesPerSecond) throws Exception {
    var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, CLIENT_ID));
    var change = new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond.orElse(null));
    admin
        .alterClientQuotas(List.of(new ClientQuotaAlteration(client, List.of(change))))
        .all()
        .get();
  }

  /** Makes the second replica of each partition its leader. */
  private static void rotateLeaders(Admin admin, String topic) throws Exception {
    Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
    for (TopicPartitionInfo partition : partitionsOf(admin, topic)) {
      var replicas = new ArrayList<>(partition.replicas().stream().map(it -> it.id()).toList());
      Collections.rotate(replicas, -1);
      moves.put(
          new TopicPartition(topic, partition.partition()),
          Optional.of(new NewPartitionReassignment(replicas)));
    }
    admin.alterPartitionReassignments(moves).all().get();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> admin.listPartitionReassignments().reassignments().get().isEmpty());
  }

  private static List<TopicPartitionInfo> partitionsOf(Admin admin, String topic) throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
  }

  private static DureProcess.Result dure(ClusterFork cluster, String line) throws Exception {
    return DureProcess.runWithDefaultTimeout(cluster.bootstrap(), "", line.split(" ", -1));
  }

  @Test
  void writeToNewLeaderDoesNotOvertakeRequestsThatFormerLeaderHasNotRead() throws Throwable {
    runWithoutFailover(PlannedMovesIT::writeBehindBacklog);
  }

  private static void writeBehindBacklog(Path directory) throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        var former = new RawConnection(cluster.port(1));
        var current = new RawConnection(cluster.port(2));
        Admin admin = cluster.admin()) {
      cluster.create("backlog", List.of(1, 2, 3), Map.of());
      await().atMost(Duration.ofSeconds(60)).until(() -> write(former) >= 0);
      var replicas = Optional.of(new NewPartitionReassignment(List.of(2, 1, 3)));
      admin
          .alterPartitionReassignments(Map.of(new TopicPartition("backlog", 0), replicas))
          .all()
          .get();
      await().atMost(Duration.ofSeconds(60)).until(() -> leaderOfBacklog(admin) == 2);
      long before = write(former);

      for (int i = 0; i < BACKLOG_REQUESTS; i++) {
        former.send(ApiKeys.PRODUCE, 9, request(0, 1));
      }

      assertThat(write(current)).isEqualTo(before + BACKLOG_REQUESTS + 1);
    }
  }

  private static int leaderOfBacklog(Admin admin) throws Exception {
    return Optional.ofNullable(partitionsOf(admin, "backlog").getFirst().leader())
        .map(it -> it.id())
        .orElse(-1);
  }

  /** Returns the offset of the record, or -1 if it is rejected. */
  private static long write(RawConnection broker) throws IOException {
    ProduceResponseData response = broker.sendAndReceive(ApiKeys.PRODUCE, 9, request(1, 1));
    return response.responses().iterator().next().partitionResponses().getFirst().baseOffset();
  }

  private static ProduceRequestData request(int acks, int bytes) {
    var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes]));
    var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(30_000);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName("backlog")
                .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
    return request;
  }

  private static boolean isLedBy(TopicPartitionInfo partition, int node) {
    return partition.leader() != null && partition.leader().id() == node;
  }

  private static void awaitPartitions(Admin admin, Predicate<List<TopicPartitionInfo>> condition) {
    await()
        .atMost(Duration.ofSeconds(90))
        .ignoreExceptions()
        .until(
            () ->
                admin
                    .describeTopics(List.of("acks0", "acks1"))
                    .allTopicNames()
                    .get()
                    .values()
                    .stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .toList(),
            condition);
  }

  /** Writes the numbers from 0 to the partitions of its own topic in turn. */
  private static final class Writer implements AutoCloseable {
    private final String topic;
    private final String padding;
    private final String bootstrap;
    private final KafkaProducer<String, String> producer;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger completed = new AtomicInteger();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();

    Writer(ClusterFork cluster, String topic, Map<String, Object> settings) throws Exception {
      this(cluster, topic, settings, 0);
    }

    Writer(ClusterFork cluster, String topic, Map<String, Object> settings, int paddingBytes)
        throws Exception {
      this.topic = topic;
      this.padding = " ".repeat(paddingBytes);
      this.bootstrap = cluster.bootstrap();
      try (Admin admin = cluster.admin()) {
        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 3))).all().get();
      }
      var all = new HashMap<>(settings);
      all.putAll(Map.of("bootstrap.servers", bootstrap, "enable.idempotence", false));
      all.put("client.id", CLIENT_ID);
      producer = new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
      var _ = timer.scheduleWithFixedDelay(this::send, 0, 4, TimeUnit.MILLISECONDS);
    }

    private void send() {
      int number = sent.getAndIncrement();
      var _ =
          producer.send(
              new ProducerRecord<>(topic, number % PARTITIONS, null, number + padding),
              (_, failure) -> {
                completed.incrementAndGet();
                Optional.ofNullable(failure).ifPresent(failures::add);
              });
    }

    void awaitMore() {
      awaitCompleted(sent.get() + 100);
    }

    void awaitCompleted(int target) {
      await().atMost(Duration.ofSeconds(60)).until(() -> completed.get() >= target);
    }

    void assertEachRecordIsStoredOnceInOrder() {
      timer.close();
      producer.flush();
      assertThat(failures).as(topic).isEmpty();
      List<Integer> stored = new ArrayList<>();
      var text = new StringDeserializer();
      Map<String, Object> settings =
          Map.of(
              "bootstrap.servers",
              bootstrap,
              "auto.offset.reset",
              "earliest",
              "max.poll.records",
              100_000);
      try (var consumer = new KafkaConsumer<>(settings, text, text)) {
        consumer.assign(
            IntStream.range(0, PARTITIONS).mapToObj(it -> new TopicPartition(topic, it)).toList());
        List<Integer> last = IntStream.range(sent.get() - PARTITIONS, sent.get()).boxed().toList();
        await()
            .pollInSameThread()
            .atMost(Duration.ofSeconds(60))
            .until(() -> {
              consumer
                  .poll(Duration.ofMillis(100))
                  .forEach(it -> stored.add(Integer.valueOf(it.value().strip())));
              return stored.containsAll(last);
            });
      }
      Set<Integer> distinct = Set.copyOf(stored);
      assertThat(IntStream.range(0, sent.get()).filter(it -> !distinct.contains(it)))
          .as("lost in %s", topic)
          .isEmpty();
      assertThat(stored.size() - distinct.size()).as("repeated in %s", topic).isZero();
      Map<Integer, Integer> latest = new HashMap<>();
      assertThat(
              stored.stream()
                  .filter(
                      it -> it <= Objects.requireNonNullElse(latest.put(it % PARTITIONS, it), -1)))
          .as("out of order in %s, after %s retries", topic, retries())
          .isEmpty();
    }

    /** A retry means that a broker has failed a request, whereas a batch can also be overtaken. */
    private List<Object> retries() {
      return producer.metrics().values().stream()
          .filter(it -> it.metricName().name().equals("record-retry-total"))
          .filter(it -> it.metricName().group().equals("producer-metrics"))
          .map(it -> it.metricValue())
          .toList();
    }

    @Override
    public void close() {
      timer.shutdownNow();
      producer.close(Duration.ZERO);
    }
  }
}

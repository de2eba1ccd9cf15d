package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients and other clusters can do while brokers are stopped and started again. */
@Tag("soak")
class RestartedBrokerIT {
  private static final String TOPIC = "events";
  private static final int PARTITIONS = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofMillis(200);

  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger acknowledged = new AtomicInteger();

  private static void createTopic(ClusterFork cluster) throws Exception {
    try (Admin admin = cluster.admin()) {
      admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3))).all().get();
    }
  }

  private static KafkaProducer<String, String> producer(ClusterFork cluster) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrap()),
        new StringSerializer(),
        new StringSerializer());
  }

  private void backfill(ClusterFork cluster) {
    long timestampMs = System.currentTimeMillis() - Duration.ofDays(2).toMillis();
    try (var producer = producer(cluster)) {
      while (!stopped.get()) {
        int number = sent.getAndIncrement();
        var _ =
            producer.send(
                new ProducerRecord<>(TOPIC, number % PARTITIONS, timestampMs, "", "" + number),
                (_, error) -> acknowledged.addAndGet(error == null ? 1 : 0));
        LockSupport.parkNanos(1_000_000); // limits the rate
      }
    }
  }

  private void awaitProgress() {
    int target = sent.get() + 5_000;
    Awaitility.await().atMost(TIMEOUT).until(() -> acknowledged.get() >= target);
  }

  @Test
  void failoversDuringABackfillDuplicateNothing(@TempDir Path directory) throws Exception {
    try (var cluster = ClusterFork.start(3, directory)) {
      createTopic(cluster);
      try (var threads = Executors.newFixedThreadPool(4)) {
        IntStream.range(0, 4).forEach(_ -> threads.execute(() -> backfill(cluster)));
        try {
          awaitProgress();
          cluster.broker(1).kill();
          awaitProgress();
          cluster.broker(1).restart();
          cluster.broker(1).awaitReady();
          awaitProgress();
          assertThat(cluster.broker(2).stop()).isZero();
          awaitProgress();
        } finally {
          stopped.set(true);
        }
      }

      List<String> values = readAll(cluster);
      assertThat(acknowledged).hasValue(sent.get());
      assertThat(Set.copyOf(values).size()).as("distinct records").isEqualTo(sent.get());
      assertThat(values.size() - sent.get()).as("duplicates").isZero();
    }
  }

  private static List<String> readAll(ClusterFork cluster) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest");
    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      var partitions =
          IntStream.range(0, PARTITIONS).mapToObj(it -> new TopicPartition(TOPIC, it)).toList();
      consumer.assign(partitions);
      long count = consumer.endOffsets(partitions).values().stream().mapToLong(it -> it).sum();
      Awaitility.await()
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .atMost(TIMEOUT)
          .until(() -> {
            consumer.poll(POLL).forEach(it -> values.add(it.value()));
            return values.size() >= count;
          });
    }
    return values;
  }

  @Test
  void shareConsumerOutlastsACoordinatorThatStartsAlone(@TempDir Path directory) throws Exception {
    try (var cluster = ClusterFork.start(3, directory);
        var worker =
            new KafkaShareConsumer<>(
                Map.<String, Object>of(
                    "bootstrap.servers", cluster.bootstrap(), "group.id", "workers"),
                new StringDeserializer(),
                new StringDeserializer())) {
      createTopic(cluster);
      worker.subscribe(List.of(TOPIC));
      awaitDelivery(cluster, worker);
      int coordinator;
      try (Admin admin = cluster.admin()) {
        coordinator =
            admin
                .describeShareGroups(List.of("workers"))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .coordinator()
                .id();
      }
      IntStream.rangeClosed(1, 3).forEach(it -> cluster.broker(it).kill());
      cluster.broker(coordinator).restart();

      Awaitility.await()
          .pollInSameThread()
          .during(Duration.ofSeconds(20))
          .atMost(TIMEOUT)
          .untilAsserted(() -> worker.poll(POLL));

      IntStream.rangeClosed(1, 3)
          .filter(it -> it != coordinator)
          .forEach(it -> cluster.broker(it).restart());
      awaitDelivery(cluster, worker);
    }
  }

  private static void awaitDelivery(
      ClusterFork cluster, KafkaShareConsumer<String, String> worker) {
    try (var producer = producer(cluster)) {
      Awaitility.await()
          .pollInSameThread()
          .atMost(TIMEOUT)
          .until(() -> {
            producer.send(new ProducerRecord<>(TOPIC, "job")).get();
            return !worker.poll(POLL).isEmpty();
          });
    }
  }

  @Test
  void founderOfAnotherClusterDoesNotReplaceAStoppedBroker(@TempDir Path directory) {
    try (var cluster = ClusterFork.start(3, directory)) {
      cluster.broker(2).stop();
      int port = FreePorts.next();
      String stale =
          "%s,127.0.0.1:%d,127.0.0.1:%d".formatted(cluster.address(1), port, FreePorts.next());
      BrokerFork empty =
          BrokerFork.start("empty", port, directory, List.of("--node", "2", "--cluster", stale));
      try {
        assertThat(empty.awaitReadyOrExit()).isFalse();
        assertThat(empty.logTail()).contains("--node 2 --join " + cluster.address(1));
        cluster.broker(2).restart();
        cluster.broker(2).awaitReady();

        cluster.broker(2).stop();
        String moved =
            "localhost:%d,localhost:%d,localhost:%d"
                .formatted(cluster.port(1), port, cluster.port(3));
        empty =
            BrokerFork.start("moved", port, directory, List.of("--node", "2", "--cluster", moved));
        assertThat(empty.awaitReadyOrExit()).isFalse();

        List<String> remedy = List.of("--node", "2", "--join", cluster.address(1));
        empty = BrokerFork.start("joined", port, directory, remedy);
        empty.awaitReady();
      } finally {
        empty.kill();
      }
    }
  }
}

package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.SteadyLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests three brokers on a real file system while producers are writing. In each round one broker
 * is killed and restarted, and then all brokers lose the page cache simultaneously. Use {@code
 * -Drounds=50} to run more rounds.
 */
@Tag("soak")
class PowerLossIT {
  private static final int ROUNDS = Integer.getInteger("rounds", 2);
  private static final int BROKERS = 3;
  private static final int PARTITIONS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /**
   * A workload. The workloads cause small journal groups, large journal groups, and records that
   * bypass the journal and are flushed by their log.
   */
  private record Workload(String topic, int keyBytes, long pauseMs) {}

  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload("small", 0, 2),
          new Workload("medium", 40 << 10, 80),
          new Workload("large", 200 << 10, 300));

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void everyAcknowledgedRecordIsReadOnceAndInOrder(@TempDir Path directory) throws Throwable {
    try (var volume = LoopVolume.mount(directory);
        var cluster = ClusterFork.start(BROKERS, volume.path())) {
      createTopics(cluster);
      List<SteadyLoad> loads = new ArrayList<>();
      try {
        for (Workload kind : WORKLOADS) {
          loads.add(
              new SteadyLoad(
                  cluster.bootstrap(),
                  Map.of(),
                  kind.topic,
                  PARTITIONS,
                  kind.pauseMs,
                  kind.keyBytes));
        }
        for (int round = 0; round < ROUNDS; round++) {
          killAndRestart(cluster.broker(1 + round % BROKERS), loads);
          simulatePowerLossDuringDirectWrites(cluster, volume, "direct-" + round);
          awaitProgress(loads);
        }
      } finally {
        for (SteadyLoad load : loads) {
          load.close();
        }
      }
      for (int i = 0; i < WORKLOADS.size(); i++) {
        assertThat(loads.get(i).errors()).isEmpty();
        assertAllRead(
            cluster, WORKLOADS.get(i).topic, PARTITIONS, loads.get(i).acknowledged().size());
      }
    }
  }

  private static void createTopics(ClusterFork cluster) throws Exception {
    try (Admin admin = cluster.admin()) {
      List<NewTopic> topics =
          WORKLOADS.stream()
              .map(kind -> new NewTopic(kind.topic, PARTITIONS, (short) BROKERS))
              .toList();
      admin.createTopics(topics).all().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private static void killAndRestart(BrokerFork broker, List<SteadyLoad> loads) throws Exception {
    awaitProgress(loads);
    broker.kill();
    awaitProgress(loads);
    broker.restart();
    broker.awaitReady();
    awaitProgress(loads);
  }

  /** Adds a load whose appends are large enough to skip the journal together at times. */
  private static void simulatePowerLossDuringDirectWrites(
      ClusterFork cluster, LoopVolume volume, String topic) throws Throwable {
    try (Admin admin = cluster.admin()) {
      admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) BROKERS))).all().get();
    }
    var load = new SteadyLoad(cluster.bootstrap(), Map.of(), topic, PARTITIONS, 3, 100 << 10);
    try (load) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() ->
              IntStream.rangeClosed(1, BROKERS)
                  .allMatch(node -> isJournaled(cluster.data(node), topic)));
      load.awaitMore(10);
      simulatePowerLoss(cluster, volume);
      load.awaitMore(10);
    }
    assertThat(load.errors()).isEmpty();
    assertAllRead(cluster, topic, PARTITIONS, load.acknowledged().size());
  }

  /** A log writes directly while it has the mark of the journal. */
  private static boolean isJournaled(Path data, String topic) {
    return Files.exists(data.resolve(topic + "-0/unflushed"));
  }

  private static void simulatePowerLoss(ClusterFork cluster, LoopVolume volume) throws Throwable {
    cluster.close();
    List<String> afterBoot = volume.simulatePowerLoss();
    IntStream.rangeClosed(1, BROKERS)
        .forEach(node -> cluster.broker(node).restartWithWrapper(afterBoot));
    IntStream.rangeClosed(1, BROKERS).forEach(node -> cluster.broker(node).awaitReady());
  }

  /** Waits for more records, including enough small records for their logs to use the journal. */
  private static void awaitProgress(List<SteadyLoad> loads) {
    loads.forEach(load -> load.awaitMore(1));
    loads.getFirst().awaitMore(200);
  }

  /**
   * Verifies that all records are read in order. Record n was sent to partition n modulo the
   * partition count.
   */
  static void assertAllRead(ClusterFork cluster, String topic, int partitions, int count) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      for (int index = 0; index < partitions; index++) {
        var partition = new TopicPartition(topic, index);
        consumer.assign(List.of(partition));
        long end = consumer.endOffsets(List.of(partition), TIMEOUT).get(partition);
        List<Integer> read = new ArrayList<>();
        long untilNs = System.nanoTime() + TIMEOUT.toNanos();
        while (consumer.position(partition, TIMEOUT) < end && System.nanoTime() < untilNs) {
          consumer
              .poll(Duration.ofMillis(200))
              .forEach(it -> read.add(Integer.valueOf(it.value())));
        }
        List<Integer> sent =
            IntStream.iterate(index, n -> n < count, n -> n + partitions).boxed().toList();
        assertThat(read.size()).as("records of %s", partition).isEqualTo(sent.size());
        assertThat(read).as("records of %s", partition).isEqualTo(sent);
      }
    }
  }
}

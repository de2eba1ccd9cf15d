package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers on a real file system. In each round one is killed and returns, and then all lose
 * the page cache at once, while producers go on. {@code -Drounds=50} has more rounds.
 */
@Tag("soak")
class PowerCutIT {
  private static final int ROUNDS = Integer.getInteger("rounds", 2);
  private static final int BROKERS = 3;
  private static final int PARTITIONS = 3;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Small and large groups of the journal, and records that their logs flush themselves. */
  private record Kind(String topic, int keyBytes, long pauseMs) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind("small", 0, 2),
          new Kind("medium", 40 << 10, 80),
          new Kind("large", 200 << 10, 300));

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void everyAcknowledgedRecordIsReadOnceAndInOrder(@TempDir Path folder) throws Throwable {
    try (var volume = LoopVolume.mount(folder);
        var cluster = ClusterFork.start(BROKERS, volume.path())) {
      createTopics(cluster);
      List<SteadyLoad> loads = new ArrayList<>();
      try {
        for (Kind kind : KINDS) {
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
          killOne(cluster.broker(1 + round % BROKERS), loads);
          cutPower(cluster, volume);
          goOn(loads);
        }
      } finally {
        for (SteadyLoad load : loads) {
          load.close();
        }
      }
      for (int i = 0; i < KINDS.size(); i++) {
        assertThat(loads.get(i).errors()).isEmpty();
        assertAllRead(cluster, KINDS.get(i).topic, loads.get(i).acknowledged().size());
      }
    }
  }

  private static void createTopics(ClusterFork cluster) throws Exception {
    try (Admin admin = cluster.admin()) {
      List<NewTopic> topics =
          KINDS.stream()
              .map(kind -> new NewTopic(kind.topic, PARTITIONS, (short) BROKERS))
              .toList();
      admin.createTopics(topics).all().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private static void killOne(BrokerFork broker, List<SteadyLoad> loads) throws Exception {
    goOn(loads);
    broker.kill();
    goOn(loads);
    broker.restart();
    broker.awaitReady();
    goOn(loads);
  }

  private static void cutPower(ClusterFork cluster, LoopVolume volume) throws Throwable {
    cluster.close();
    List<String> afterBoot = volume.cutPower();
    IntStream.rangeClosed(1, BROKERS).forEach(node -> cluster.broker(node).restartBy(afterBoot));
    IntStream.rangeClosed(1, BROKERS).forEach(node -> cluster.broker(node).awaitReady());
  }

  /** Enough small records that their logs use the journal. */
  private static void goOn(List<SteadyLoad> loads) {
    loads.forEach(load -> load.awaitMore(1));
    loads.getFirst().awaitMore(200);
  }

  /** Number n was sent to partition n modulo their count. */
  private static void assertAllRead(ClusterFork cluster, String topic, int count) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      for (int index = 0; index < PARTITIONS; index++) {
        var partition = new TopicPartition(topic, index);
        consumer.assign(List.of(partition));
        long end = consumer.endOffsets(List.of(partition), PATIENCE).get(partition);
        List<Integer> read = new ArrayList<>();
        long untilNs = System.nanoTime() + PATIENCE.toNanos();
        while (consumer.position(partition, PATIENCE) < end && System.nanoTime() < untilNs) {
          consumer
              .poll(Duration.ofMillis(200))
              .forEach(it -> read.add(Integer.valueOf(it.value())));
        }
        List<Integer> sent =
            IntStream.iterate(index, n -> n < count, n -> n + PARTITIONS).boxed().toList();
        assertThat(read.size()).as("records of %s", partition).isEqualTo(sent.size());
        assertThat(read).as("records of %s", partition).isEqualTo(sent);
      }
    }
  }
}

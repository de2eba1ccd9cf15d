package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an unmodified consumer with {@code client.rack} fetches from the follower in that rack
 * (KIP-392).
 */
class FetchFromFollowerIT {
  private static final String SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final int RECORDS = 500;

  @TempDir
  @SuppressWarnings("NullAway.Init")
  Path directory;

  private final List<String> read = new ArrayList<>();

  private static void produce(ClusterFork cluster, int from) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrap());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = from; i < from + RECORDS; i++) {
        producer.send(new ProducerRecord<>("t", 0, null, "v" + i));
      }
      producer.flush();
    }
  }

  private void readUntil(KafkaConsumer<String, String> consumer, int count) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (read.size() < count && System.nanoTime() < until) {
      for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(100))) {
        assertThat(each.offset()).isEqualTo(read.size());
        read.add(each.value());
      }
    }
    assertThat(read).hasSize(count);
  }

  /** Returns the number of bytes that the consumer received from a broker. */
  private static double bytesFrom(int node, KafkaConsumer<String, String> consumer) {
    return consumer.metrics().entrySet().stream()
        .filter(it ->
            it.getKey().name().equals("incoming-byte-total")
                && ("node-" + node).equals(it.getKey().tags().get("node-id")))
        .mapToDouble(it -> (double) it.getValue().metricValue())
        .sum();
  }

  @Test
  void consumerFetchesFromSameRackFollowerUntilFollowerFails() throws Exception {
    try (var cluster =
        ClusterFork.start(
            3, directory, "broker.rack=r{node}", "replica.selector.class=" + SELECTOR)) {
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
        admin
            .createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1, 2, 3)))))
            .all()
            .get(20, TimeUnit.SECONDS);
      }
      produce(cluster, 0);
      Map<String, Object> config =
          Map.of(
              ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
              cluster.bootstrap(),
              ConsumerConfig.CLIENT_RACK_CONFIG,
              "r3");
      try (var consumer =
          new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
        consumer.assign(List.of(PARTITION));
        consumer.seekToBeginning(List.of(PARTITION));
        readUntil(consumer, RECORDS);
        assertThat(bytesFrom(3, consumer)).isGreaterThan(RECORDS * 5);
        assertThat(bytesFrom(2, consumer)).isLessThan(RECORDS * 5);

        cluster.broker(3).kill();
        produce(cluster, RECORDS);
        readUntil(consumer, 2 * RECORDS);
      }
    }
  }
}

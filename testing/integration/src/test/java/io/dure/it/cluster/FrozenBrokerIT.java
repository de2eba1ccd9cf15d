package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that consumers leave a frozen broker without waiting for a timeout of their own. */
@Tag("soak")
class FrozenBrokerIT {
  /** A topic that broker 3 leads until it freezes. */
  private static final String MOVED = "moved";

  /** A topic with a single replica, so that no leader change causes a metadata refresh. */
  private static final String STABLE = "stable";

  private static final int ONE_HOUR_MS = 3_600_000;

  @TempDir Path directory;

  @Test
  void consumersFindNewLeaderBeforeTheirFetchTimesOut() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      cluster.create(STABLE, List.of(1), Map.of());
      cluster.create(MOVED, List.of(3, 1, 2), Map.of());
      try (var producer = producer(cluster);
          var classic = new Reader(cluster, "classic");
          var kip848 = new Reader(cluster, "consumer")) {
        send(producer, STABLE, "stable 1");
        send(producer, MOVED, "moved 1");
        awaitRecords(List.of(classic, kip848), "stable 1", "moved 1");
        assertThat(producer.partitionsFor(MOVED).getFirst().leader().id()).isEqualTo(3);

        cluster.broker(3).freeze();
        var _ = producer.send(new ProducerRecord<>(STABLE, "stable 2"));
        var _ = producer.send(new ProducerRecord<>(MOVED, "moved 2"));

        try {
          awaitRecords(List.of(classic, kip848), "stable 1", "moved 1", "stable 2", "moved 2");
        } finally {
          cluster.broker(3).kill(); // otherwise closing a consumer waits for this broker
        }
      }
    }
  }

  private static KafkaProducer<String, String> producer(ClusterFork cluster) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.address(1), "request.timeout.ms", 2_000),
        new StringSerializer(),
        new StringSerializer());
  }

  private static void send(KafkaProducer<String, String> producer, String topic, String value)
      throws Exception {
    producer.send(new ProducerRecord<>(topic, value)).get(60, TimeUnit.SECONDS);
  }

  private static void awaitRecords(List<Reader> readers, String... expected) {
    await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(45))
        .untilAsserted(() -> {
          readers.forEach(Reader::poll);
          assertThat(readers)
              .allSatisfy(reader -> assertThat(reader.values).containsExactlyInAnyOrder(expected));
        });
  }

  /** A consumer of both topics whose requests and metadata do not expire during the test. */
  private static final class Reader implements AutoCloseable {
    private final KafkaConsumer<String, String> consumer;
    private final List<String> values = new ArrayList<>();

    Reader(ClusterFork cluster, String protocol) {
      consumer =
          new KafkaConsumer<>(
              Map.of(
                  "bootstrap.servers", cluster.address(1),
                  "group.protocol", protocol,
                  "auto.offset.reset", "earliest",
                  "request.timeout.ms", ONE_HOUR_MS,
                  "metadata.max.age.ms", ONE_HOUR_MS),
              new StringDeserializer(),
              new StringDeserializer());
      consumer.assign(List.of(new TopicPartition(STABLE, 0), new TopicPartition(MOVED, 0)));
    }

    void poll() {
      consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
    }

    @Override
    public void close() {
      consumer.close();
    }
  }
}

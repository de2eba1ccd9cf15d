package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three brokers lead nine topics, of which those of broker 1 are read or written more. */
@Tag("soak")
@Timeout(780)
class TrafficBalancingIT {
  private static final List<String> TOPICS =
      IntStream.range(0, 9).mapToObj(it -> "t" + it).toList();

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"100, 20, 100, 1", "1900, 0, 1000, 0"})
  void busyLeadersAreSpreadWithinTenMinutes(
      int busyKib, int busyReaders, int otherKib, int otherReaders) throws Exception {
    List<KafkaConsumer<byte[], byte[]>> readers = new ArrayList<>();
    try (var cluster =
            ClusterFork.start(
                3,
                directory,
                "log.retention.bytes=33554432",
                "log.segment.bytes=33554432",
                "log.retention.check.interval.ms=10000");
        Admin admin = cluster.admin();
        var producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      admin
          .createTopics(TOPICS.stream().map(it -> new NewTopic(it, 1, (short) 3)).toList())
          .all()
          .get();
      List<String> busy =
          Awaitility.await().ignoreExceptions().until(() -> ledBy(admin, 1), it -> it.size() == 3);
      for (int i = 0; i < busyReaders; i++) {
        readers.add(
            new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer()));
        readers
            .getLast()
            .assign(
                (i < otherReaders ? TOPICS : busy)
                    .stream().map(it -> new TopicPartition(it, 0)).toList());
      }

      // Each poll is half a second of the load. An error of a client ends the wait.
      long startNanos = System.nanoTime();
      Awaitility.await()
          .atMost(Duration.ofMinutes(10))
          .pollInterval((polls, _) -> until(startNanos + polls * 500_000_000L))
          .pollInSameThread()
          .until(() -> {
            for (var sent :
                TOPICS.stream()
                    .map(it ->
                        producer.send(
                            new ProducerRecord<>(
                                it, new byte[512 * (busy.contains(it) ? busyKib : otherKib)])))
                    .toList()) {
              sent.get();
            }
            readers.forEach(it -> it.poll(Duration.ofMillis(5)));
            return ledBy(admin, 1).stream().filter(busy::contains).count() == 1
                && admin.listPartitionReassignments().reassignments().get().isEmpty();
          });

      Awaitility.await()
          .untilAsserted(() -> {
            for (int broker = 1; broker <= 3; broker++) {
              assertThat(ledBy(admin, broker)).hasSize(3).filteredOn(busy::contains).hasSize(1);
            }
          });
    } finally {
      readers.forEach(KafkaConsumer::close);
    }
  }

  private static Duration until(long dueNanos) {
    return Duration.ofNanos(Math.max(0, dueNanos - System.nanoTime()));
  }

  private static List<String> ledBy(Admin admin, int broker) throws Exception {
    return admin.describeTopics(TOPICS).allTopicNames().get().values().stream()
        .filter(it ->
            Optional.ofNullable(it.partitions().getFirst().leader())
                .filter(node -> node.id() == broker)
                .isPresent())
        .map(TopicDescription::name)
        .toList();
  }
}

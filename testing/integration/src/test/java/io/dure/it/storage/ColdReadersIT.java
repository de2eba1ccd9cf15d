package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests consumers that together read far more from the disk than the 8 MiB for loads can hold. */
@Timeout(300)
@Tag("soak")
class ColdReadersIT {
  private static final int PARTITIONS = 4;
  private static final int RECORDS = 1_000;
  private static final int READERS = 100;

  @TempDir Path directory;

  @Test
  void stalledConsumersDelayNoOthersAndContinueOnTheSameConnection() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory, "log.tail.cache.bytes=0")) {
      write(cluster);
      cluster.broker(1).stop();
      cluster.broker(1).restart();
      cluster.broker(1).awaitReady();

      // A consumer reads its socket only while it polls, and has then already sent its next fetch.
      List<Reader> readers = new ArrayList<>();
      for (int i = 0; i < READERS; i++) {
        var reader = new Reader(cluster, i % PARTITIONS);
        readers.add(reader);
        reader.readTo(RECORDS / 2 - 1);
      }
      try (var threads = Executors.newFixedThreadPool(10)) {
        List<Future<?>> results = new ArrayList<>();
        readers.forEach(it -> results.add(threads.submit(it::finish)));
        for (Future<?> result : results) {
          result.get();
        }
      }
    }
  }

  /** One record is larger than a load, and one than the whole memory. */
  private static int sizeOf(long offset) {
    return offset == RECORDS / 2 ? 9_000_000 : offset == RECORDS - 100 ? 1_500_000 : 3_000;
  }

  private static void write(ClusterFork cluster) throws Exception {
    try (Admin admin = cluster.admin()) {
      var topic = new NewTopic("t", PARTITIONS, (short) 1);
      admin
          .createTopics(List.of(topic.configs(Map.of("max.message.bytes", "10000000"))))
          .all()
          .get();
    }
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "max.request.size", 10_000_000);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        for (int offset = 0; offset < RECORDS; offset++) {
          var value = ByteBuffer.allocate(sizeOf(offset)).putInt(partition).putInt(offset);
          var _ = producer.send(new ProducerRecord<>("t", partition, null, value.array()));
        }
      }
    }
  }

  /** Compares the records of one partition. The consumer itself verifies their checksums. */
  private static final class Reader {
    private final KafkaConsumer<byte[], byte[]> consumer;
    private int next;

    Reader(ClusterFork cluster, int partition) {
      consumer =
          new KafkaConsumer<>(
              Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest"),
              new ByteArrayDeserializer(),
              new ByteArrayDeserializer());
      consumer.assign(List.of(new TopicPartition("t", partition)));
    }

    void readTo(int end) {
      while (next < end) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
          var value = ByteBuffer.wrap(record.value());
          assertThat(List.of(value.getInt(), value.getInt(), value.limit()))
              .containsExactly(record.partition(), next, sizeOf(next));
          next++;
        }
      }
    }

    void finish() {
      try (consumer) {
        readTo(RECORDS);
        assertThat(consumer.metrics().values())
            .filteredOn(it -> it.metricName().name().equals("connection-close-total"))
            .singleElement()
            .satisfies(it -> assertThat(it.metricValue()).isEqualTo(0.0));
      }
    }
  }
}

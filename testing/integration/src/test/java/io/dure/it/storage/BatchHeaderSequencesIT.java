package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ReplicaFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Corrupts the header fields that the batch checksum does not cover (base offset and leader epoch)
 * in the segments of broker 1. Consumers must still receive each committed record at its offset.
 * Periodic scrubbing is disabled, so that only reads and recovery can detect the corruption.
 */
@Timeout(180)
@Tag("soak")
class BatchHeaderSequencesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int LENGTH_AT = 8;
  private static final int EPOCH_AT = 12;
  private static final int RECORDS = 101;

  @TempDir static Path home;
  private static ClusterFork cluster;

  @BeforeAll
  static void start() {
    cluster = ClusterFork.start(3, home, "log.scrub.interval.ms=0", "unclean.restart.wait.ms=0");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void baseOffsetChangedUnderRunningLeaderIsNotServed() throws Exception {
    List<String> written = writeInBatchesOfTen("running");
    awaitLeadershipOfFirstBroker("running");

    overwrite("running", 21, 0, ByteBuffer.allocate(Long.BYTES).putLong(0, 85));

    assertThat(read("running", 0, RECORDS)).isEqualTo(written);
  }

  @Test
  void baseOffsetChangedWhileStoppedIsNotServed() throws Exception {
    List<String> written = writeInBatchesOfTen("stopped");
    awaitLeadershipOfFirstBroker("stopped");
    cluster.broker(1).stop();

    overwrite("stopped", 91, 0, ByteBuffer.allocate(Long.BYTES).putLong(0, 90));
    cluster.broker(1).restart();
    cluster.broker(1).awaitReady();
    awaitLeadershipOfFirstBroker("stopped");

    assertThat(read("stopped", 91, RECORDS)).isEqualTo(written.subList(91, RECORDS));
  }

  @Test
  void uncommittedBatchWithEpochOfNextLeaderIsReplaced() throws Exception {
    cluster.create("epoch", List.of(1, 2, 3), Map.of());
    awaitLeadershipOfFirstBroker("epoch");
    appendOnFirstBrokerAloneAndKillAll("epoch");
    cluster.broker(2).restart();
    cluster.broker(3).restart();
    try (KafkaProducer<String, String> producer = producer()) {
      assertThat(write(producer, "epoch", List.of("acknowledged"))).isEqualTo(1);
    }
    ByteBuffer committed = ByteBuffer.wrap(Files.readAllBytes(segment(2, "epoch")));

    overwrite(
        "epoch", 1, EPOCH_AT, committed.slice(positionOf(committed, 1) + EPOCH_AT, Integer.BYTES));
    cluster.broker(1).restart();
    cluster.broker(1).awaitReady();
    awaitLeadershipOfFirstBroker("epoch");

    assertThat(read("epoch", 0, 2)).containsExactly("0=first", "1=acknowledged");
  }

  /**
   * Appends a record on broker 1 only, then kills all brokers. The followers are frozen first,
   * because a leader rejects writes once it detects that they are offline.
   */
  private static void appendOnFirstBrokerAloneAndKillAll(String topic) throws Exception {
    KafkaProducer<String, String> producer = producer();
    try {
      write(producer, topic, List.of("first"));
      cluster.broker(2).freeze();
      cluster.broker(3).freeze();
      Future<RecordMetadata> alone = producer.send(new ProducerRecord<>(topic, "alone"));
      await()
          .atMost(TIMEOUT)
          .until(
              () -> ReplicaFiles.values(cluster.data(1).resolve(topic + "-0")).contains("alone"));
      assertThat(alone).isNotDone();
    } finally {
      producer.close(Duration.ZERO);
      for (int node = 1; node <= 3; node++) {
        cluster.broker(node).kill();
      }
    }
  }

  /** Writes batches at the offsets 0, 1, 11, 21 and so on; returns them as {@link #read} does. */
  private static List<String> writeInBatchesOfTen(String topic) throws Exception {
    cluster.create(topic, List.of(1, 2, 3), Map.of());
    List<String> values = IntStream.range(0, RECORDS).mapToObj(i -> "value-" + i).toList();
    try (KafkaProducer<String, String> producer = producer(60_000)) {
      for (int end = 1; end <= RECORDS; end += 10) {
        write(producer, topic, values.subList(Math.max(0, end - 10), end));
      }
    }
    return IntStream.range(0, RECORDS).mapToObj(i -> i + "=" + values.get(i)).toList();
  }

  private static KafkaProducer<String, String> producer() {
    return producer(0);
  }

  private static KafkaProducer<String, String> producer(int lingerMs) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrap(), "linger.ms", lingerMs),
        new StringSerializer(),
        new StringSerializer());
  }

  /** Returns the offset of the last value. */
  private static long write(
      KafkaProducer<String, String> producer, String topic, List<String> values) throws Exception {
    List<Future<RecordMetadata>> sent =
        values.stream().map(value -> producer.send(new ProducerRecord<>(topic, value))).toList();
    producer.flush();
    return sent.getLast().get().offset();
  }

  /** Reads up to {@code end} (exclusive); returns each record as OFFSET=VALUE. */
  private static List<String> read(String topic, long from, long end) {
    var partition = new TopicPartition(topic, 0);
    List<String> records = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "none"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, from);
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .until(() -> {
            consumer
                .poll(Duration.ofMillis(100))
                .forEach(record -> records.add(record.offset() + "=" + record.value()));
            return consumer.position(partition) >= end;
          });
    }
    return records;
  }

  private static void awaitLeadershipOfFirstBroker(String topic) {
    try (Admin admin = cluster.admin()) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> {
            // The result contains an error if the election is not needed or not yet possible.
            admin
                .electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition(topic, 0)))
                .partitions()
                .get(10, TimeUnit.SECONDS);
            var topics = admin.describeTopics(List.of(topic)).allTopicNames().get();
            return topics.values().stream()
                .allMatch(described -> described.partitions().getFirst().leader().id() == 1);
          });
    }
  }

  private static Path segment(int node, String topic) throws IOException {
    return ReplicaFiles.segments(cluster.data(node).resolve(topic + "-0")).getFirst();
  }

  /** Overwrites a header field of the batch at {@code baseOffset} on broker 1, in place. */
  private static void overwrite(String topic, long baseOffset, int fieldAt, ByteBuffer value)
      throws IOException {
    Path segment = segment(1, topic);
    int position = positionOf(ByteBuffer.wrap(Files.readAllBytes(segment)), baseOffset);
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.write(value, (long) position + fieldAt);
    }
  }

  private static int positionOf(ByteBuffer segment, long baseOffset) {
    int position = 0;
    while (segment.getLong(position) != baseOffset) {
      position += EPOCH_AT + segment.getInt(position + LENGTH_AT);
    }
    return position;
  }
}

package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes records with unique values to topics with one partition, and compares the acknowledged
 * ones with what can be read later. Not thread-safe.
 */
final class AcknowledgedRecords implements AutoCloseable {
  private static final long ACKNOWLEDGED_WITHIN_S = 60;
  private static final Duration READ_WITHIN = Duration.ofSeconds(20);

  /** The number of records that are sent together, so that a log gets several batches. */
  private static final int PER_BATCH = 10;

  private final Map<String, Object> client;
  private final KafkaProducer<String, String> producer;
  private final Map<String, List<String>> values = new LinkedHashMap<>();
  private int written;

  AcknowledgedRecords(String bootstrap) {
    this(bootstrap, Map.of());
  }

  /**
   * @param security the client settings for a secure cluster
   */
  AcknowledgedRecords(String bootstrap, Map<String, String> security) {
    this.client = new HashMap<>(security);
    client.put("bootstrap.servers", bootstrap);
    client.put("enable.metrics.push", false);
    this.producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
  }

  /** Writes records and waits until all are acknowledged. */
  void write(String topic, int count) throws Exception {
    write(topic, count, "");
  }

  /**
   * @param filling the padding that is appended to each value
   */
  void write(String topic, int count, String filling) throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    List<String> of = values.computeIfAbsent(topic, _ -> new ArrayList<>());
    for (int i = 0; i < count; i++) {
      String value = topic + ":" + written++ + ":" + filling;
      of.add(value);
      sent.add(producer.send(new ProducerRecord<>(topic, 0, null, value)));
      if (sent.size() % PER_BATCH == 0) {
        producer.flush();
      }
    }
    for (Future<RecordMetadata> each : sent) {
      each.get(ACKNOWLEDGED_WITHIN_S, TimeUnit.SECONDS);
    }
  }

  Set<String> topics() {
    return values.keySet();
  }

  List<String> values(String topic) {
    return values.getOrDefault(topic, List.of());
  }

  /** Removes the first expected records of a topic after they were deleted intentionally. */
  void removeFirst(String topic, int count) {
    values(topic).subList(0, count).clear();
  }

  void assertEachIsReadOnce() {
    values.forEach(
        (topic, expected) -> assertSame("the consumed records of " + topic, read(topic), expected));
  }

  /**
   * @param replicas the partition's directories, one for each replica
   */
  void assertEachIsOnDisk(String topic, List<Path> replicas) throws IOException {
    for (Path replica : replicas) {
      Set<String> there = new HashSet<>(ReplicaFiles.values(replica));
      List<String> missing =
          values(topic).stream().filter(value -> !there.contains(value)).toList();
      assertThat(missing.size()).as("records missing from " + replica).isZero();
    }
  }

  /** Compares the sizes first, because a failure message with thousands of values is unreadable. */
  private static void assertSame(String what, List<String> there, List<String> expected) {
    assertThat(there.size()).as("records in %s", what).isEqualTo(expected.size());
    assertThat(there).as(what).isEqualTo(expected);
  }

  private List<String> read(String topic) {
    List<String> read = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      var partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition), READ_WITHIN).get(partition);
      long untilNs = System.nanoTime() + READ_WITHIN.toNanos();
      while (consumer.position(partition, READ_WITHIN) < end && System.nanoTime() < untilNs) {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(record.value()));
      }
    }
    return read;
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}

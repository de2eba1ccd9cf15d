package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/** Checks that plain and transactional writes to all partitions of a topic succeed in time. */
final class TimedWrites implements AutoCloseable {
  private static final String TOPIC = "timed";
  private static final int PARTITIONS = 6;
  private static final long LIMIT_MS = 10_000;

  private final Admin admin;
  private final int replicas;
  private final KafkaProducer<String, String> plain;
  private final KafkaProducer<String, String> transactional;

  /** Creates the topic and the producers. The cluster must be healthy. */
  TimedWrites(ClusterFork cluster, int replicas) throws Exception {
    this.replicas = replicas;
    admin = cluster.admin();
    admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) replicas))).all().get();
    plain = producer(Map.of("bootstrap.servers", cluster.bootstrap()));
    transactional =
        producer(Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", TOPIC));
    transactional.initTransactions();
    write();
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /** Returns the time that the writes took. */
  long assertSucceedInTime() throws Exception {
    long startNs = System.nanoTime();
    write();
    long ms = (System.nanoTime() - startNs) / 1_000_000;
    assertThat(ms).as("milliseconds for plain and transactional writes").isLessThan(LIMIT_MS);
    return ms;
  }

  private void write() throws Exception {
    List<ProducerRecord<String, String>> records =
        IntStream.range(0, PARTITIONS)
            .mapToObj(partition -> new ProducerRecord<>(TOPIC, partition, "key", "value"))
            .toList();
    for (var sent : records.stream().map(plain::send).toList()) {
      sent.get(2 * LIMIT_MS, TimeUnit.MILLISECONDS);
    }
    transactional.beginTransaction();
    for (var sent : records.stream().map(transactional::send).toList()) {
      sent.get(2 * LIMIT_MS, TimeUnit.MILLISECONDS);
    }
    transactional.commitTransaction();
  }

  List<TopicPartitionInfo> partitions() throws Exception {
    return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions();
  }

  /** Waits until all replicas are in sync and the preferred ones lead. */
  void awaitRecovery() {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(() ->
            assertThat(partitions())
                .allMatch(each -> each.isr().size() == replicas)
                .allMatch(each -> each.replicas().getFirst().equals(each.leader())));
  }

  @Override
  public void close() {
    plain.close(Duration.ZERO);
    transactional.close(Duration.ZERO);
    admin.close(Duration.ZERO);
  }
}

package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.cli.client.DureAdmin;
import io.dure.codec.FieldReader;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes and restores a topic on a broker process that is killed in between. */
class TopicRestoreIT {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition RESTORED = new TopicPartition("orders-old", 0);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void recordsOffsetsAndTransactionsStayWithTheirTopic(@TempDir Path directory) throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory, "auto.create.topics.enable=false")) {
      String bootstrap = cluster.bootstrap();
      try (Admin admin = cluster.admin();
          var first = producer(bootstrap, "first");
          var second = producer(bootstrap, "second")) {
        Uuid id = create(admin);
        first.beginTransaction();
        first.send(new ProducerRecord<>("orders", "old")).get();
        first.sendOffsetsToTransaction(Map.of(ORDERS, new OffsetAndMetadata(1)), group("billing"));
        second.beginTransaction();
        second.send(new ProducerRecord<>("orders", "aborted")).get();

        admin.deleteTopics(List.of("orders")).all().get();
        first.commitTransaction();

        assertThat(admin.listTopics().names().get()).isEmpty();
        assertThatThrownBy(() ->
                admin.describeTopics(TopicCollection.ofTopicIds(List.of(id))).allTopicIds().get())
            .hasCauseInstanceOf(UnknownTopicIdException.class);
        assertThat(offsets(admin)).isEmpty();
        awaitMonitored(bootstrap, Map.of());

        create(admin);
        second.abortTransaction();
        assertThat(offsets(admin)).isEmpty();
        first.beginTransaction();
        first.send(new ProducerRecord<>("orders", "new")).get();
        first.sendOffsetsToTransaction(Map.of(ORDERS, new OffsetAndMetadata(7)), group("billing"));
        first.commitTransaction();
        awaitMonitored(bootstrap, Map.of(ORDERS, 7L));
      }
      cluster.broker(1).kill();
      cluster.broker(1).restart();
      cluster.broker(1).awaitReady();

      DureProcess.Result ambiguous =
          DureProcess.run(bootstrap, "", "topic", "delete", "orders", "--purge");
      assertThat(ambiguous.errors()).contains("nothing was erased");
      DureProcess.Result restored =
          DureProcess.run(bootstrap, "", "topic", "restore", "orders", "--as", "orders-old");
      assertThat(restored.out()).contains("restored orders as orders-old with 1 partition");

      assertThat(committed(bootstrap, RESTORED, 4)).containsExactly("old");
      assertThat(committed(bootstrap, ORDERS, 2)).containsExactly("new");
      try (Admin admin = cluster.admin()) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () -> assertThat(offsets(admin)).isEqualTo(Map.of(RESTORED, 1L, ORDERS, 7L)));
      }
      awaitMonitored(bootstrap, Map.of(RESTORED, 1L, ORDERS, 7L));

      assertThat(DureProcess.run(bootstrap, "", "topic", "delete", "orders-old", "--purge").out())
          .contains("erased orders-old");
      DureAdmin dure = DureAdmin.of(Map.of("bootstrap.servers", bootstrap), 60_000);
      assertThat(dure.call(new ListDeletedTopics(Optional.empty())).topics()).isEmpty();
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(cluster.data(1).resolve("orders-0")).doesNotExist());
    }
  }

  private static Uuid create(Admin admin) throws Exception {
    return admin
        .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
        .topicId("orders")
        .get();
  }

  @SuppressWarnings("removal") // a producer without a consumer has no other source of the metadata
  private static ConsumerGroupMetadata group(String id) {
    return new ConsumerGroupMetadata(id);
  }

  private static KafkaProducer<String, String> producer(String bootstrap, String id) {
    var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", id),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static Map<TopicPartition, Long> offsets(Admin admin) throws Exception {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin
        .listConsumerGroupOffsets("billing")
        .partitionsToOffsetAndMetadata()
        .get()
        .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
    return offsets;
  }

  /** Waits until a lag monitor that reads {@code __consumer_offsets} finds these offsets. */
  private static void awaitMonitored(String bootstrap, Map<TopicPartition, Long> expected) {
    var bytes = new ByteBufferDeserializer();
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "fetch.max.wait.ms", 50);
    try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
      List<TopicPartition> all =
          consumer.partitionsFor("__consumer_offsets").stream()
              .map(it -> new TopicPartition(it.topic(), it.partition()))
              .toList();
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Map<TopicPartition, Long> offsets = new HashMap<>();
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .untilAsserted(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> monitor(record, offsets));
            consumer
                .endOffsets(all)
                .forEach((it, end) -> assertThat(consumer.position(it)).isEqualTo(end));
            assertThat(offsets).isEqualTo(expected);
          });
    }
  }

  private static void monitor(
      ConsumerRecord<ByteBuffer, ByteBuffer> record, Map<TopicPartition, Long> offsets) {
    var key = new FieldReader(record.key());
    if (key.int16() == 1 && key.string().equals("billing")) {
      offsets.compute(
          new TopicPartition(key.string(), key.int32()),
          (_, _) -> record.value() == null ? null : record.value().slice().getLong(Short.BYTES));
    }
  }

  /** Reads with read_committed up to {@code end}, which an open transaction would prevent. */
  private static List<String> committed(String bootstrap, TopicPartition partition, long end) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            50);
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      List<String> values = new ArrayList<>();
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return consumer.position(partition) >= end;
          });
      return values;
    }
  }
}

package io.dure.it;

import static io.dure.it.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.cli.client.DureAdmin;
import io.dure.it.DureProcess.Result;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorState;
import io.dure.rpc.MirrorSummary;
import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Two clusters of one broker each, for tests in which one mirrors the other. */
final class MirrorPair implements AutoCloseable {
  static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  final Side source;
  final Side target;

  /** One of the clusters. */
  record Side(BrokerFork broker, String address) {
    private static Side start(String name, Path directory) {
      int port = FreePorts.next();
      return new Side(
          BrokerFork.start(name, port, directory, List.of("-c", "auto.create.topics.enable=false")),
          "127.0.0.1:" + port);
    }

    /** Runs a command, whose arguments are separated by spaces. */
    Result run(String line) throws Exception {
      return DureProcess.runWithDefaultTimeout(address, "", line.split(" ", -1));
    }

    /** Runs a command that must succeed, and returns its standard output. */
    String ok(String line) throws Exception {
      return assertSuccess(run(line)).out();
    }

    Admin admin() {
      return Admin.create(client());
    }

    void createOrders() throws Exception {
      try (Admin admin = admin()) {
        admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1))).all().get();
      }
    }

    KafkaProducer<String, String> producer(Map<String, String> settings) {
      Map<String, Object> all = client();
      all.putAll(settings);
      return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /** Returns a producer in whose open transaction the value has been written. */
    KafkaProducer<String, String> begin(String transactionalId, String value) throws Exception {
      KafkaProducer<String, String> producer =
          producer(Map.of("transactional.id", transactionalId));
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(ORDERS.topic(), value)).get();
      return producer;
    }

    /** Writes the values with a new idempotent producer, and returns the offset of the last. */
    long write(String... values) throws Exception {
      long offset = -1;
      try (var producer = producer(Map.of())) {
        for (String value : values) {
          offset = producer.send(new ProducerRecord<>(ORDERS.topic(), value)).get().offset();
        }
      }
      return offset;
    }

    /** Returns the committed records from the group's offset to the end, as OFFSET=VALUE. */
    List<String> read(String group) {
      Map<String, Object> settings = client();
      settings.put("group.id", group);
      settings.put("enable.auto.commit", false);
      settings.put("auto.offset.reset", "earliest");
      settings.put("isolation.level", "read_committed");
      List<String> records = new ArrayList<>();
      try (var consumer =
          new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
        consumer.assign(List.of(ORDERS));
        long end = consumer.endOffsets(List.of(ORDERS)).get(ORDERS);
        await()
            .atMost(TIMEOUT)
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .until(() -> {
              for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                records.add(record.offset() + "=" + record.value());
              }
              return consumer.position(ORDERS) >= end;
            });
      }
      return records;
    }

    /** Waits until the only mirror has the state, and its copy of the topic has the end offset. */
    void awaitMirror(MirrorState state, long end) {
      DureAdmin admin =
          DureAdmin.of(Map.of("bootstrap.servers", address), (int) TIMEOUT.toMillis());
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            MirrorReport mirror =
                admin
                    .call(new MirrorAdminRequest.DescribeMirrors(Optional.empty()))
                    .mirrors()
                    .getFirst();
            assertThat(MirrorSummary.of(mirror).state()).as("%s", mirror).isEqualTo(state);
            assertThat(
                    mirror
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .progress()
                        .map(CopyProgress::end))
                .contains(end);
          });
    }

    private Map<String, Object> client() {
      return new HashMap<>(Map.of("bootstrap.servers", address, "enable.metrics.push", false));
    }
  }

  MirrorPair(Path directory) {
    source = Side.start("source", directory);
    target = Side.start("target", directory);
    try {
      source.broker().awaitReady();
      target.broker().awaitReady();
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  /** Creates the mirror old, and waits until it has copied the topic up to {@code end}. */
  void mirror(long end) throws Exception {
    target.ok("mirror create old --from " + source.address());
    target.awaitMirror(MirrorState.IN_SYNC, end);
  }

  @Override
  public void close() {
    source.broker().kill();
    target.broker().kill();
  }
}

package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.cli.client.DureAdmin;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A topic with one partition and a share group of the same name, with the unmodified clients that
 * use them. Not thread-safe.
 */
final class ShareQueue implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /**
   * A record as a share consumer received it.
   *
   * @param wallMs the time at which the consumer received it
   */
  record Delivery(long offset, String value, int count, long wallMs) {
    /** Returns the value and the delivery count, such as {@code a#1}. */
    @Override
    public String toString() {
      return value + "#" + count;
    }
  }

  final String name;
  final Admin admin;

  private final Map<String, String> client;
  private final KafkaProducer<String, String> producer;
  private final List<KafkaShareConsumer<String, String>> consumers = new ArrayList<>();

  ShareQueue(String bootstrap, String name) {
    this(Map.of("bootstrap.servers", bootstrap, "enable.metrics.push", "false"), name);
  }

  /**
   * @param client the settings of all clients
   */
  ShareQueue(Map<String, String> client, String name) {
    this.name = name;
    this.client = client;
    this.admin = Admin.create(settings());
    this.producer = producer();
  }

  /** Parses settings of the form KEY=VALUE. */
  static Map<String, String> parse(String... settings) {
    return Arrays.stream(settings)
        .map(it -> it.split("=", 2))
        .collect(Collectors.toMap(it -> it[0], it -> it[1]));
  }

  private Map<String, Object> settings(String... more) {
    Map<String, Object> all = new HashMap<>(client);
    all.putAll(parse(more));
    return all;
  }

  TopicPartition partition() {
    return new TopicPartition(name, 0);
  }

  /**
   * Creates the topic, and lets the group start at its first record. Brokers apply changes in
   * order, so the topic's leader knows all settings that were changed before this call.
   */
  void create(String... topicSettings) throws Exception {
    create(new NewTopic(name, Optional.of(1), Optional.empty()).configs(parse(topicSettings)));
  }

  void create(NewTopic topic) throws Exception {
    configure("share.auto.offset.reset=earliest");
    admin.createTopics(List.of(topic)).all().get();
  }

  /** Creates the topic dlq.NAME and makes it the dead-letter topic of the group. */
  void enableDeadLetters() throws Exception {
    var topic = new NewTopic(deadLetterTopic(), Optional.of(1), Optional.empty());
    admin
        .createTopics(List.of(topic.configs(parse("errors.deadletterqueue.group.enable=true"))))
        .all()
        .get();
    configure(
        "errors.deadletterqueue.topic.name=" + deadLetterTopic(),
        "errors.deadletterqueue.copy.record.enable=true");
  }

  String deadLetterTopic() {
    return "dlq." + name;
  }

  /** Changes group settings. */
  void configure(String... settings) throws Exception {
    configure(new ConfigResource(ConfigResource.Type.GROUP, name), settings);
  }

  void configure(ConfigResource resource, String... settings) throws Exception {
    List<AlterConfigOp> changes =
        parse(settings).entrySet().stream()
            .map(it ->
                new AlterConfigOp(
                    new ConfigEntry(it.getKey(), it.getValue()), AlterConfigOp.OpType.SET))
            .toList();
    admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
  }

  /** Returns a new producer, which the caller closes. */
  KafkaProducer<String, String> producer(String... settings) {
    return new KafkaProducer<>(settings(settings), new StringSerializer(), new StringSerializer());
  }

  /** Writes one record for each value, with the first character of the value as its key. */
  void send(String... values) throws Exception {
    for (String value : values) {
      send(new ProducerRecord<>(name, value.substring(0, 1), value));
    }
  }

  void send(ProducerRecord<String, String> record) throws Exception {
    producer.send(record).get();
  }

  void sendForLater(String value, long dueMs) throws Exception {
    var record = new ProducerRecord<String, String>(name, value);
    record.headers().add("dure-deliver-at", Long.toString(dueMs).getBytes(StandardCharsets.UTF_8));
    send(record);
  }

  /** Returns a new member, which acknowledges explicitly unless the settings override that. */
  KafkaShareConsumer<String, String> consumer(String... settings) {
    Map<String, Object> all = settings(settings);
    all.put("group.id", name);
    all.putIfAbsent("share.acknowledgement.mode", "explicit");
    all.putIfAbsent("fetch.max.wait.ms", "50"); // a commit waits for the current fetch
    var consumer =
        new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    consumers.add(consumer);
    consumer.subscribe(List.of(name));
    return consumer;
  }

  /**
   * Returns the records of a single poll, after which the consumer acquires nothing more until it
   * polls again. Stalls if a fetch returns only a transaction marker; {@link #take} does not.
   */
  static List<ConsumerRecord<String, String>> hold(KafkaShareConsumer<String, String> consumer) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    consumer.poll(TIMEOUT).forEach(records::add);
    assertThat(records).isNotEmpty();
    return records;
  }

  /**
   * Polls until the consumer receives records, and does not acknowledge them. Each poll asks the
   * client's network thread to fetch until it has records. If the last request crosses a response,
   * the consumer acquires further records in the background; {@link #hold} rules that out.
   */
  static List<ConsumerRecord<String, String>> take(KafkaShareConsumer<String, String> consumer) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    until(
        "records",
        () -> {
          consumer.poll(Duration.ofMillis(100)).forEach(records::add);
          return !records.isEmpty();
        });
    return records;
  }

  /** Accepts at least {@code count} records. */
  static List<Delivery> accept(KafkaShareConsumer<String, String> consumer, int count) {
    return process(consumer, count, _ -> AcknowledgeType.ACCEPT);
  }

  /** Acknowledges at least {@code count} deliveries, and asserts that the broker confirms them. */
  static List<Delivery> process(
      KafkaShareConsumer<String, String> consumer,
      int count,
      Function<Delivery, AcknowledgeType> outcome) {
    List<Delivery> deliveries = new ArrayList<>();
    while (deliveries.size() < count) {
      for (ConsumerRecord<String, String> record : take(consumer)) {
        var delivery =
            new Delivery(
                record.offset(),
                record.value(),
                record.deliveryCount().orElseThrow(),
                System.currentTimeMillis());
        deliveries.add(delivery);
        consumer.acknowledge(record, outcome.apply(delivery));
      }
      commit(consumer);
    }
    return deliveries;
  }

  static void commit(KafkaShareConsumer<String, String> consumer) {
    assertThat(consumer.commitSync(TIMEOUT).values())
        .isNotEmpty()
        .allSatisfy(error -> assertThat(error).isEmpty());
  }

  /** Waits until the state of the share-partition satisfies the condition, and returns it. */
  ShareStatus awaitStatus(Predicate<ShareStatus> condition) {
    DureAdmin dure = DureAdmin.of(client, 10_000);
    return await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .atMost(TIMEOUT)
        .ignoreExceptions() // while a leader or the coordinator is being elected
        .until(
            () -> dure.call(new DescribeQueue(name)).partitions().getFirst().status().orElseThrow(),
            condition);
  }

  /** Waits until all records below {@code end} are acknowledged or archived. */
  ShareSummary awaitCompleted(long end) {
    return awaitStatus(it -> it.summary().start() >= end).summary();
  }

  /** Waits until the dead-letter topic contains a record with the value, and returns it. */
  ConsumerRecord<String, String> awaitDeadLetter(String value) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    Map<String, Object> all = settings("auto.offset.reset=earliest", "fetch.max.wait.ms=50");
    try (var consumer =
        new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(deadLetterTopic(), 0)));
      until(
          "a dead letter",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            records.removeIf(it -> !value.equals(it.value()));
            return !records.isEmpty();
          });
    }
    return records.getFirst();
  }

  static void until(String what, Callable<Boolean> condition) {
    await(what)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .atMost(TIMEOUT)
        .until(condition);
  }

  @Override
  public void close() {
    consumers.forEach(it -> it.close(Duration.ofSeconds(2)));
    producer.close(Duration.ZERO);
    admin.close(Duration.ZERO);
  }
}

package io.dure.acceptance.mirror;

import io.dure.acceptance.Await;
import io.dure.acceptance.Clients;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.utils.Utils;

/** One side of a mirror, Kafka or Dure, as seen by standard clients. */
public final class Side implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The offsets of a partition: log start offset, last stable offset and high watermark. */
  record Offsets(long start, long stable, long end) {}

  private final String bootstrap;
  private final Map<String, Object> login;
  private final Admin admin;

  public Side(String bootstrap) {
    this(bootstrap, Map.of());
  }

  /** Connects with the given security settings. */
  Side(String bootstrap, Map<String, Object> login) {
    this.bootstrap = bootstrap;
    this.login = login;
    this.admin = Admin.create(withLogin(Map.of("bootstrap.servers", bootstrap)));
  }

  /** Connects with a client file. */
  static Side of(Path file) throws IOException {
    var login = new HashMap<String, Object>(Utils.propsToMap(Utils.loadProps(file.toString())));
    return new Side(login.get("bootstrap.servers").toString(), login);
  }

  private Map<String, Object> withLogin(Map<String, Object> settings) {
    var all = new HashMap<>(login);
    all.putAll(settings);
    return all;
  }

  static TopicPartition first(String topic) {
    return new TopicPartition(topic, 0);
  }

  String bootstrap() {
    return bootstrap;
  }

  public Admin admin() {
    return admin;
  }

  /** Creates a topic with one partition, and settings in the form {@code key=value}. */
  void create(String topic, String... settings) throws Exception {
    var configs = new TreeMap<String, String>();
    for (String setting : settings) {
      configs.put(setting.split("=")[0], setting.split("=")[1]);
    }
    create(new NewTopic(topic, Optional.of(1), Optional.empty()).configs(configs));
  }

  void create(NewTopic topic) throws Exception {
    admin.createTopics(List.of(topic)).all().get();
    Await.until(
        topic.name() + " has a leader", TIMEOUT, () -> offsets(first(topic.name())).end() == 0);
  }

  String setting(String topic, String key) throws Exception {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(key).value();
  }

  /** Changes a topic's setting, and waits until a broker reports the value. */
  void set(String topic, String key, String value) throws Exception {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    Await.until(key + " is changed", TIMEOUT, () -> setting(topic, key).startsWith(value));
  }

  void deleteRecords(String topic, long before) throws Exception {
    admin.deleteRecords(Map.of(first(topic), RecordsToDelete.beforeOffset(before))).all().get();
  }

  KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return Clients.producer(bootstrap, withLogin(settings));
  }

  KafkaConsumer<String, String> consumer(String group) {
    return Clients.consumer(bootstrap, withLogin(Map.of("group.id", group)));
  }

  /** Returns an initialized producer whose transactions do not time out during a scenario. */
  public KafkaProducer<String, String> transactional(String id) {
    var producer = producer(Map.of("transactional.id", id, "transaction.timeout.ms", 900_000));
    producer.initTransactions();
    return producer;
  }

  /** Writes a batch for each value to the first partition, using a new producer. */
  void write(String topic, String... values) throws Exception {
    try (var producer = producer(Map.of())) {
      for (String value : values) {
        send(producer, topic, value, value);
      }
    }
  }

  /** Returns the values {@code prefix-0}, {@code prefix-1} and so on. */
  static String[] numbered(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + "-" + i).toArray(String[]::new);
  }

  /** Sends a record to the first partition, and returns its offset. */
  static long send(KafkaProducer<String, String> producer, String topic, String key, String value)
      throws Exception {
    return producer.send(new ProducerRecord<>(topic, 0, key, value)).get().offset();
  }

  List<TopicPartition> partitions(String topic) throws Exception {
    return Clients.partitions(topic, describe(topic).partitions().size());
  }

  TopicDescription describe(String topic) throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
  }

  Offsets offsets(TopicPartition partition) throws Exception {
    return new Offsets(
        offset(partition, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED),
        offset(partition, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED),
        offset(partition, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED));
  }

  private long offset(TopicPartition partition, OffsetSpec spec, IsolationLevel isolation)
      throws Exception {
    var result = admin.listOffsets(Map.of(partition, spec), new ListOffsetsOptions(isolation));
    return result.partitionResult(partition).get().offset();
  }

  /** Waits until the first partition has the markers of all its transactions. */
  void awaitStable(String topic) throws Exception {
    Await.until(
        topic + " has no open transaction",
        TIMEOUT,
        () -> {
          Offsets offsets = offsets(first(topic));
          return offsets.stable() == offsets.end();
        });
  }

  /** Returns the partition's batches, except those that only occupy offsets. */
  List<RawLog.Batch> batches(TopicPartition partition) throws Exception {
    Node leader = describe(partition.topic()).partitions().get(partition.partition()).leader();
    Offsets offsets = offsets(partition);
    return RawLog.read(
            leader.host() + ":" + leader.port(), partition, offsets.start(), offsets.end())
        .stream()
        .filter(batch -> !batch.isFiller())
        .toList();
  }

  /** Consumes the first partition from its start to its end. */
  List<ConsumerRecord<String, String>> read(String topic, IsolationLevel isolation)
      throws Exception {
    var settings = Map.<String, Object>of("isolation.level", isolation.toString());
    return Clients.readAll(bootstrap, withLogin(settings), List.of(first(topic)), TIMEOUT);
  }

  /** Returns the committed values of the first partition. */
  List<String> values(String topic) throws Exception {
    return read(topic, IsolationLevel.READ_COMMITTED).stream().map(ConsumerRecord::value).toList();
  }

  Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  /** Returns the group's offset for the first partition, or -1. */
  long committed(String group, String topic) throws Exception {
    OffsetAndMetadata offset = committed(group).get(first(topic));
    return offset == null ? -1 : offset.offset();
  }

  void commit(String group, String topic, long offset) throws Exception {
    var offsets = Map.of(first(topic), new OffsetAndMetadata(offset));
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  /**
   * Sets a consumer quota, or removes it if the rate is null.
   *
   * @param clientId null for all clients
   */
  void setQuota(String clientId, Double bytesPerSecond) throws Exception {
    var client =
        new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, clientId));
    var change = new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond);
    admin
        .alterClientQuotas(List.of(new ClientQuotaAlteration(client, List.of(change))))
        .all()
        .get();
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}

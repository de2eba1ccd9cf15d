package io.dure.bench;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Creates standard Kafka clients for one cluster, with default settings unless a workload overrides
 * them.
 */
final class Clients {
  private final Map<String, Object> connection;

  Clients(String bootstrap) {
    this(bootstrap, Map.of());
  }

  /**
   * Creates the factory.
   *
   * @param security settings such as {@code security.protocol}
   */
  Clients(String bootstrap, Map<String, ?> security) {
    var all = new HashMap<String, Object>(security);
    all.put("bootstrap.servers", bootstrap);
    all.put("enable.metrics.push", false);
    this.connection = Map.copyOf(all);
  }

  /** Returns the settings that every client needs. */
  Map<String, Object> connection() {
    return connection;
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
    var settings = new HashMap<>(connection);
    settings.putAll(more);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /** Returns a producer metric, which covers about the last 30 seconds. */
  static double metric(KafkaProducer<byte[], byte[]> producer, String name) {
    return producer.metrics().values().stream()
        .filter(m -> m.metricName().name().equals(name) && m.metricValue() instanceof Double)
        .filter(m -> m.metricName().group().equals("producer-metrics"))
        .mapToDouble(m -> (Double) m.metricValue())
        .findFirst()
        .orElse(Double.NaN);
  }

  KafkaConsumer<byte[], byte[]> consumer() {
    return consumer(Map.of());
  }

  KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> more) {
    var settings = new HashMap<>(connection);
    settings.putAll(more);
    settings.putIfAbsent("enable.auto.commit", false);
    settings.put("auto.offset.reset", "earliest");
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  KafkaShareConsumer<byte[], byte[]> shareConsumer(String group, Map<String, Object> more) {
    var settings = new HashMap<>(connection);
    settings.putAll(more);
    settings.put("group.id", group);
    return new KafkaShareConsumer<>(
        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Sets a group's setting. The group does not have to exist. */
  void configureGroup(String group, String key, String value)
      throws ExecutionException, InterruptedException {
    configure(new ConfigResource(ConfigResource.Type.GROUP, group), Map.of(key, value));
  }

  void configureTopic(String topic, Map<String, String> settings)
      throws ExecutionException, InterruptedException {
    configure(new ConfigResource(ConfigResource.Type.TOPIC, topic), settings);
  }

  void configure(ConfigResource resource, Map<String, String> settings)
      throws ExecutionException, InterruptedException {
    List<AlterConfigOp> changes =
        settings.entrySet().stream()
            .map(it -> new ConfigEntry(it.getKey(), it.getValue()))
            .map(it -> new AlterConfigOp(it, AlterConfigOp.OpType.SET))
            .toList();
    try (Admin admin = admin()) {
      admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
    }
  }

  Admin admin() {
    return admin(Map.of());
  }

  Admin admin(Map<String, Object> more) {
    var settings = new HashMap<>(connection);
    settings.putAll(more);
    return Admin.create(settings);
  }

  void createTopicWithoutWaiting(String topic, int partitions)
      throws ExecutionException, InterruptedException {
    int first = Math.min(partitions, 9_000); // Apache Kafka rejects 10,000 in one request
    try (Admin admin = admin()) {
      admin
          .createTopics(List.of(new NewTopic(topic, Optional.of(first), Optional.empty())))
          .all()
          .get();
      if (first < partitions) {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all().get();
      }
    }
  }

  void createTopic(String topic, int partitions) throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      admin
          .createTopics(List.of(new NewTopic(topic, Optional.of(partitions), Optional.empty())))
          .all()
          .get();
      awaitLeaders(admin, topic);
      // Apache Kafka announces a leader before the leader has created its log. If it rejects a
      // producer's first batch and accepts the second, the producer retries the first until it
      // times out.
      var ends = new HashMap<TopicPartition, OffsetSpec>();
      for (int partition = 0; partition < partitions; partition++) {
        ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
      }
      admin.listOffsets(ends).all().get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
  }

  /** Creates a topic with one partition, whose first replica leads it. */
  void createTopic(String topic, List<Integer> replicas)
      throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)))).all().get();
      awaitLeaders(admin, topic);
    }
  }

  /** Returns the leader of the metadata log. */
  int controller() throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }
  }

  /** Creates a topic and writes the records to it. Throws if a record is not acknowledged. */
  void fill(String topic, int partitions, Stream<ProducerRecord<byte[], byte[]>> records)
      throws Exception {
    createTopic(topic, partitions);
    var failure = new AtomicReference<Exception>();
    try (var producer = producer(Map.of())) {
      records.forEachOrdered(record -> {
        var _ = producer.send(record, (_, e) -> failure.compareAndSet(null, e));
      });
    }
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  void deleteTopic(String topic) throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      erase(admin, topic);
    }
  }

  private static void awaitLeaders(Admin admin, String topic)
      throws ExecutionException, InterruptedException {
    long deadlineNs = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (System.nanoTime() < deadlineNs) {
      try {
        var described = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
        if (described.partitions().stream()
            .allMatch(p ->
                p.leader() != null
                    && !p.leader().isEmpty()
                    && p.isr().size() == p.replicas().size())) {
          return;
        }
      } catch (ExecutionException notYet) {
        // Retry.
      }
      Thread.sleep(50);
    }
  }

  /** Waits, up to a minute, until each partition has a leader and all its replicas are in sync. */
  void awaitReplicas(String topic) throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      awaitLeaders(admin, topic);
    }
  }

  /** Returns the topic's partitions, grouped by leader. */
  Map<Integer, List<Integer>> ledPartitions(String topic)
      throws ExecutionException, InterruptedException {
    return partitions(topic).stream()
        .collect(
            groupingBy(
                partition -> partition.leader().id(),
                mapping(TopicPartitionInfo::partition, toList())));
  }

  /** Returns the topic's partitions, grouped by their leader's address. */
  Map<Node, List<Integer>> leaders(String topic) throws ExecutionException, InterruptedException {
    return partitions(topic).stream()
        .collect(
            groupingBy(
                TopicPartitionInfo::leader,
                LinkedHashMap::new,
                mapping(TopicPartitionInfo::partition, toList())));
  }

  /** Returns the size of a topic's replicas on the disk of one broker, in MiB. */
  static double mibOn(Admin admin, int node, String topic)
      throws ExecutionException, InterruptedException {
    return admin.describeLogDirs(List.of(node)).descriptions().get(node).get().values().stream()
            .flatMap(it -> it.replicaInfos().entrySet().stream())
            .filter(it -> it.getKey().topic().equals(topic))
            .mapToLong(it -> it.getValue().size())
            .sum()
        / (double) (1 << 20);
  }

  /** Returns the sum of the leader epochs of a topic's partitions. */
  long leaderEpochs(String topic, int partitions) throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      ends.put(new TopicPartition(topic, i), OffsetSpec.latest());
    }
    try (Admin admin = admin()) {
      return admin.listOffsets(ends).all().get().values().stream()
          .mapToLong(it -> it.leaderEpoch().orElseThrow())
          .sum();
    }
  }

  boolean isInSync(String topic) throws ExecutionException, InterruptedException {
    return partitions(topic).stream().allMatch(it -> it.isr().size() == it.replicas().size());
  }

  int replicationFactor(String topic) throws ExecutionException, InterruptedException {
    return partitions(topic).getFirst().replicas().size();
  }

  /** Returns the leader of the topic's first partition. */
  int leader(String topic) throws ExecutionException, InterruptedException {
    return partitions(topic).getFirst().leader().id();
  }

  private List<TopicPartitionInfo> partitions(String topic)
      throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
    }
  }

  /** Deletes a topic without retaining it for a restore, so that it does not affect later runs. */
  static void erase(Admin admin, String topic) throws ExecutionException, InterruptedException {
    var noRestore =
        new AlterConfigOp(new ConfigEntry("restore.window.ms", "0"), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    try {
      admin.incrementalAlterConfigs(Map.of(resource, List.of(noRestore))).all().get();
    } catch (ExecutionException e) {
      // Kafka and earlier releases do not have the setting, and always erase a deleted topic.
      if (!(e.getCause() instanceof InvalidConfigurationException)) {
        throw e;
      }
    }
    admin.deleteTopics(List.of(topic)).all().get();
  }
}

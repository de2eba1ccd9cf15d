package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.base.PartitionId;
import io.dure.cli.client.DureAdmin;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.BackupStatus;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;

/** The clients of one cluster in a test of backups. */
final class BackupClient implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final Map<String, String> settings = new HashMap<>();
  private final DureAdmin dure;
  private final Admin admin;

  /** A record with everything that a restore preserves. */
  record Row(long offset, long timestampMs, String value) {}

  BackupClient(ClusterFork cluster) {
    this(cluster.bootstrap(), Map.of());
  }

  BackupClient(String bootstrap, Map<String, String> security) {
    settings.putAll(security);
    settings.put("bootstrap.servers", bootstrap);
    settings.put("enable.metrics.push", "false");
    settings.put("retry.backoff.ms", "20");
    dure = DureAdmin.of(settings, 30_000);
    admin = Admin.create(settings(Map.of()));
  }

  static ConditionFactory eventually() {
    return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).pollInSameThread();
  }

  Map<String, Object> settings(Map<String, ?> more) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(more);
    return all;
  }

  Admin admin() {
    return admin;
  }

  <R> R call(BackupAdminRequest<R> request) throws ExecutionException, InterruptedException {
    return dure.call(request);
  }

  /** Repeats a request while the cluster elects a controller. */
  private static <T> T retried(Callable<T> request, Predicate<T> isDone) {
    return eventually().ignoreExceptionsInstanceOf(RetriableException.class).until(request, isDone);
  }

  BackupStatus awaitStatus(Predicate<BackupStatus> condition) {
    return retried(() -> call(new BackupAdminRequest.DescribeBackup()), condition);
  }

  BackupStatus status() {
    return awaitStatus(_ -> true);
  }

  /** Requests a point, and returns a time that it will not precede. */
  long request(boolean full, boolean takeOver) {
    return retried(() -> call(new BackupAdminRequest.CreateRestorePoint(full, takeOver)), _ -> true)
        .requestedMs();
  }

  PointRef awaitPoint(long notBeforeMs) {
    BackupStatus status =
        awaitStatus(it -> it.newest().filter(point -> point.timeMs() >= notBeforeMs).isPresent());
    return new PointRef(status.url().orElseThrow(), status.newest().orElseThrow().name());
  }

  PointRef takePoint() {
    return awaitPoint(request(false, false));
  }

  /** Requests a point, and returns the reason for its failure. */
  BackupStatus.Problem failPoint() {
    long requestedMs = request(false, false);
    return awaitStatus(
            it -> it.problem().filter(problem -> problem.attemptMs() >= requestedMs).isPresent())
        .problem()
        .orElseThrow();
  }

  BackupAdminRequest.RestoreBackup.Response beginRestore(PointRef point, RestoreOptions options)
      throws Exception {
    return call(new BackupAdminRequest.RestoreBackup(point, options, false));
  }

  BackupStatus.Restore awaitRestore(Predicate<BackupStatus.Restore> condition) {
    return awaitStatus(it -> it.restore().filter(condition).isPresent()).restore().orElseThrow();
  }

  /** Restores a point, and returns the notices. */
  List<String> restore(PointRef point, RestoreOptions options) throws Exception {
    BackupAdminRequest.RestoreBackup.Response begun = beginRestore(point, options);
    BackupStatus.Restore ended =
        awaitRestore(it ->
            it.id().equals(begun.id().orElseThrow())
                && (it.phase() != BackupStatus.Phase.RUNNING
                    || it.problem().filter(BackupStatus.Problem::isPermanent).isPresent()));
    assertThat(ended.phase()).as(ended.toString()).isEqualTo(BackupStatus.Phase.FINISHED);
    return begun.notices();
  }

  static RestoreOptions topicAs(String topic, String newName) {
    return new RestoreOptions(Optional.of(topic), Optional.of(newName), Map.of(), false);
  }

  /** Reads all objects of a point, and returns the first damage of each tier of a partition. */
  List<String> verify(PointRef point) throws Exception {
    List<String> damage = new ArrayList<>();
    for (var topic : call(new BackupAdminRequest.DescribeRestorePoint(point)).topics()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        var id = new PartitionId(topic.id(), i);
        for (RemoteRange.Span span : topic.spans().getOrDefault(i, List.of())) {
          var offsets = new PartitionBackup(span.from(), span.end(), Optional.of(span.last()));
          firstDamage(point, id, offsets, Optional.of(span)).ifPresent(damage::add);
        }
        firstDamage(point, id, topic.partitions().get(i), Optional.empty()).ifPresent(damage::add);
      }
    }
    return damage;
  }

  private Optional<String> firstDamage(
      PointRef point, PartitionId id, PartitionBackup range, Optional<RemoteRange.Span> span)
      throws Exception {
    for (long offset = range.start(); offset < range.end(); ) {
      var rest = new PartitionBackup(offset, range.end(), range.last());
      var read = call(new BackupAdminRequest.VerifyRestorePoint(point.url(), id, rest, span));
      if (read.damage().isPresent()) {
        return read.damage();
      }
      offset = read.nextOffset();
    }
    return Optional.empty();
  }

  void create(String topic, int partitions, Map<String, String> configs) throws Exception {
    var request = new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(configs);
    admin.createTopics(List.of(request)).all().get();
  }

  Uuid id(String topic) throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).topicId();
  }

  void set(ConfigResource.Type type, String name, String key, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
        .all()
        .get();
  }

  String get(ConfigResource.Type type, String name, String key) throws Exception {
    var resource = new ConfigResource(type, name);
    return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(key).value();
  }

  KafkaProducer<String, String> producer(Map<String, ?> more) {
    return new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
  }

  /** Writes the numbers from {@code from} up to {@code end}, exclusive, in small batches. */
  void produce(String topic, int from, int end) {
    try (var producer = producer(Map.of("batch.size", 1024))) {
      var sent = new ArrayList<Future<?>>();
      for (int i = from; i < end; i++) {
        sent.add(producer.send(new ProducerRecord<>(topic, "k" + i, "v" + i)));
      }
      assertThat(sent).allSatisfy(it -> assertThat(it).succeedsWithin(TIMEOUT));
    }
  }

  /** Reads the committed records up to the end, which an open transaction would prevent. */
  Map<Integer, List<Row>> read(String topic) {
    Map<String, Object> common =
        Map.of(
            "allow.auto.create.topics",
            false,
            "fetch.max.wait.ms",
            10,
            "max.poll.records",
            100_000,
            "auto.offset.reset",
            "earliest");
    Map<String, Object> committed = new HashMap<>(common);
    committed.put("isolation.level", "read_committed");
    try (var all = consumer(common);
        var consumer = consumer(committed)) {
      List<TopicPartition> partitions =
          eventually().until(() -> all.partitionsFor(topic), it -> !it.isEmpty()).stream()
              .map(it -> new TopicPartition(topic, it.partition()))
              .sorted(Comparator.comparing(TopicPartition::partition))
              .toList();
      Map<TopicPartition, Long> ends = all.endOffsets(partitions);
      Map<Integer, List<Row>> rows = new TreeMap<>();
      partitions.forEach(it -> rows.put(it.partition(), new ArrayList<>()));
      consumer.assign(partitions);
      eventually()
          .until(() -> {
            for (var it : consumer.poll(Duration.ofMillis(20))) {
              rows.get(it.partition()).add(new Row(it.offset(), it.timestamp(), it.value()));
            }
            return partitions.stream().allMatch(it -> consumer.position(it) >= ends.get(it));
          });
      return rows;
    }
  }

  List<String> values(String topic) {
    return read(topic).values().stream().flatMap(List::stream).map(Row::value).toList();
  }

  private KafkaConsumer<String, String> consumer(Map<String, ?> more) {
    return new KafkaConsumer<>(settings(more), new StringDeserializer(), new StringDeserializer());
  }

  Map<TopicPartition, Long> offsets(String group) throws Exception {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
    return offsets;
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}

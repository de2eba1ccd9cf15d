package io.dure.it;

import static io.dure.it.BackupClient.eventually;
import static io.dure.it.SecureFork.assertSuccess;
import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.BackupClient.Row;
import io.dure.it.S3Proxy.Fault;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads topics whose older records are only in a backup, with Kafka's clients. */
@Tag("soak")
class TieredStorageIT {
  private static final String[] SETTINGS = {
    "backup.interval.ms=1000", "log.retention.check.interval.ms=500"
  };
  private static final String[] EXPIRING = {SETTINGS[0], SETTINGS[1], "backup.retention.ms=3000"};
  private static final Map<String, String> TIERED =
      Map.of(
          "remote.storage.enable", "true",
          "internal.segment.bytes", "4096",
          "local.retention.bytes", "4096",
          "retention.ms", "-1");
  private static final int RECORDS = 2_000;

  /** Local retention removes at least the records below this offset. */
  private static final int REMOTE = 1_400;

  private static final long FIRST_MS = 1_700_000_000_000L;
  private static final Duration POLL = Duration.ofMillis(50);

  private static BackupDirectory directory;
  private static ClusterFork cluster;
  private static BackupClient client;

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    directory = new BackupDirectory(root);
    cluster = directory.start(1, "shared", SETTINGS[0], SETTINGS[1], "console=127.0.0.1:0");
    client = new BackupClient(cluster);
    client.takePoint();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void consumerReadsBothTiersAlsoAfterCrash() throws Exception {
    TopicPartition orders = offloaded(client, "orders");
    awaitOnlyTailOnDisk(cluster.data(1), orders);
    assertThat(read(client, orders)).isEqualTo(rows(0, RECORDS));

    cluster.broker(1).kill();
    cluster.broker(1).restart();

    assertThat(read(client, orders)).isEqualTo(rows(0, RECORDS));
    write(client, orders, rows(RECORDS, 2 * RECORDS));
    awaitLocalStart(client, orders, RECORDS + REMOTE);
    assertThat(read(client, orders)).isEqualTo(rows(0, 2 * RECORDS));
  }

  @Test
  void readCommittedSkipsTransactionThatIsAbortedInLaterChunk() throws Exception {
    TopicPartition payments = create(client, "payments");
    try (var aborted = client.producer(Map.of("transactional.id", "aborted"));
        var committed = client.producer(Map.of("transactional.id", "committed"))) {
      begin(aborted, payments, "aborted");
      begin(committed, payments, "committed");
      write(client, payments, rows(2, RECORDS));
      client.takePoint();
      aborted.abortTransaction();
      committed.commitTransaction();
    }
    eventually().until(() -> offset(client, payments, OffsetSpec.latest()) == RECORDS + 2);
    write(client, payments, rows(RECORDS + 2, 2 * RECORDS));
    awaitLocalStart(client, payments, RECORDS + REMOTE);

    List<Row> all = read(client, payments);
    assertThat(all.getFirst().value()).isEqualTo("committed");
    assertThat(all.subList(1, RECORDS - 1)).isEqualTo(rows(2, RECORDS));
    assertThat(all.subList(RECORDS - 1, all.size())).isEqualTo(rows(RECORDS + 2, 2 * RECORDS));
    client.set(GROUP, "cashiers", "share.isolation.level", "read_committed");
    assertThat(readAsQueue("cashiers", payments, 2 * RECORDS)).isEqualTo(all);
    try (var uncommitted = consumer(client)) {
      uncommitted.assign(List.of(payments));
      uncommitted.seek(payments, 0);
      assertThat(poll(uncommitted, 1).getFirst().value()).isEqualTo("aborted");
    }
  }

  private static void begin(
      KafkaProducer<String, String> producer, TopicPartition partition, String value)
      throws Exception {
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(partition.topic(), value)).get();
  }

  @Test
  void listOffsetsCoversBothTiers() throws Exception {
    TopicPartition times = create(client, "times");
    assertThat(offset(client, times, OffsetSpec.latestTiered())).isEqualTo(-1);
    long largestMs = FIRST_MS + 1_000_000;
    List<Row> rows = new ArrayList<>(rows(0, RECORDS));
    rows.set(777, new Row(777, largestMs, "largest"));
    write(client, times, rows);
    awaitLocalStart(client, times, REMOTE);

    assertThat(offset(client, times, OffsetSpec.earliest())).isZero();
    assertThat(offset(client, times, OffsetSpec.latest())).isEqualTo(RECORDS);
    eventually().until(() -> offset(client, times, OffsetSpec.latestTiered()) == RECORDS - 1);
    assertThat(offset(client, times, OffsetSpec.earliestPendingUpload())).isEqualTo(RECORDS);
    ListOffsetsResultInfo largest = list(client, times, OffsetSpec.maxTimestamp());
    assertThat(largest.offset()).isEqualTo(777);
    assertThat(largest.timestamp()).isEqualTo(largestMs);
    assertThat(largest.leaderEpoch()).isPresent();
    assertThat(offset(client, times, OffsetSpec.forTimestamp(0))).isZero();
    assertThat(offset(client, times, OffsetSpec.forTimestamp(timeOf(RECORDS - 1)))).isEqualTo(777);
    assertThat(offset(client, times, OffsetSpec.forTimestamp(largestMs + 1))).isEqualTo(-1);
    try (var consumer = consumer(client)) {
      for (int i = 0; i < 777; i += 37) {
        var found = consumer.offsetsForTimes(Map.of(times, timeOf(i) - 1)).get(times);
        assertThat(found.offset()).isEqualTo(i);
        assertThat(found.timestamp()).isEqualTo(timeOf(i));
      }
    }

    write(client, times, List.of(new Row(RECORDS, largestMs + 5, "local")));
    assertThat(offset(client, times, OffsetSpec.maxTimestamp())).isEqualTo(RECORDS);
    assertThat(offset(client, times, OffsetSpec.forTimestamp(largestMs + 1))).isEqualTo(RECORDS);
  }

  @Test
  void missingChunksDelayOnlyTheRemoteRead() throws Exception {
    TopicPartition outage = offloaded(client, "outage");
    var plain = new TopicPartition("plain", 0);
    client.create(plain.topic(), 1, Map.of("retention.ms", "-1"));
    String url = client.takePoint().url();
    List<Path> chunks = BackupDirectory.chunks(url, client.id(outage.topic()));
    Path hidden = directory.directory("hidden");
    for (Path chunk : chunks) {
      Files.move(chunk, hidden.resolve(chunk.getFileName()));
    }

    try (var consumer = consumer(client);
        var tail = consumer(client)) {
      try {
        consumer.assign(List.of(outage, plain));
        consumer.seek(outage, 0);
        consumer.seek(plain, 0);
        tail.assign(List.of(outage));
        tail.seek(outage, RECORDS);
        eventually()
            .until(() -> {
              assertThat(consumer.poll(POLL)).isEmpty();
              return cluster.broker(1).logTail().contains("read tiered records");
            });
        for (int i = 0; i < 5; i++) {
          write(client, plain, rows(i, i + 1));
          assertThat(poll(consumer, 1)).isEqualTo(rows(i, i + 1));
          write(client, outage, rows(RECORDS + i, RECORDS + i + 1));
          assertThat(poll(tail, 1)).isEqualTo(rows(RECORDS + i, RECORDS + i + 1));
        }
        assertThat(consumer.position(outage)).isZero();
        assertThat(offset(client, outage, OffsetSpec.earliest())).isZero();
      } finally {
        for (Path chunk : chunks) {
          Files.move(hidden.resolve(chunk.getFileName()), chunk);
        }
      }

      assertThat(poll(consumer, RECORDS + 5)).isEqualTo(rows(0, RECORDS + 5));
    }
    write(client, outage, rows(RECORDS + 5, 2 * RECORDS));
    awaitLocalStart(client, outage, RECORDS + REMOTE);
    assertThat(read(client, outage)).isEqualTo(rows(0, 2 * RECORDS));
  }

  @Test
  void shareConsumerGetsEveryRecordOfBothTiers() throws Exception {
    TopicPartition jobs = offloaded(client, "jobs");
    assertThat(readAsQueue("workers", jobs, RECORDS)).isEqualTo(rows(0, RECORDS));
  }

  private static List<Row> readAsQueue(String group, TopicPartition partition, long end)
      throws Exception {
    client.set(GROUP, group, "share.auto.offset.reset", "earliest");
    List<Row> rows = new ArrayList<>();
    try (var consumer =
        new KafkaShareConsumer<>(
            client.settings(Map.of("group.id", group)),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.subscribe(List.of(partition.topic()));
      eventually()
          .until(() -> {
            consumer.poll(POLL).forEach(it -> rows.add(rowOf(it)));
            return !rows.isEmpty() && rows.getLast().offset() == end - 1;
          });
    }
    return rows;
  }

  @Test
  void deleteRecordsMovesTheStartWithinAndBeyondTheRemotePart() throws Exception {
    TopicPartition trimmed = offloaded(client, "trimmed");

    assertThat(deleteBefore(client, trimmed, 503)).isEqualTo(503);

    assertThat(offset(client, trimmed, OffsetSpec.earliest())).isEqualTo(503);
    assertThat(offset(client, trimmed, OffsetSpec.forTimestamp(0))).isEqualTo(503);
    assertThat(read(client, trimmed)).isEqualTo(rows(503, RECORDS));
    try (var consumer = consumer(client)) {
      consumer.assign(List.of(trimmed));
      consumer.seek(trimmed, 502);
      assertThatThrownBy(() -> poll(consumer, 1)).isInstanceOf(OffsetOutOfRangeException.class);
    }
    assertThat(deleteBefore(client, trimmed, 100)).isEqualTo(503);
    assertThat(deleteBefore(client, trimmed, RECORDS - 3)).isEqualTo(RECORDS - 3);
    assertThat(read(client, trimmed)).isEqualTo(rows(RECORDS - 3, RECORDS));
    write(client, trimmed, rows(RECORDS, 2 * RECORDS));
    awaitLocalStart(client, trimmed, RECORDS + REMOTE);
    assertThat(read(client, trimmed)).isEqualTo(rows(RECORDS - 3, 2 * RECORDS));
  }

  private static long deleteBefore(BackupClient client, TopicPartition partition, long offset)
      throws Exception {
    var request = Map.of(partition, RecordsToDelete.beforeOffset(offset));
    return client
        .admin()
        .deleteRecords(request)
        .lowWatermarks()
        .get(partition)
        .get()
        .lowWatermark();
  }

  @Test
  void totalRetentionRemovesRemoteRecords() throws Exception {
    TopicPartition limited = offloaded(client, "limited");

    client.set(TOPIC, limited.topic(), "retention.bytes", "20000");

    eventually().until(() -> offset(client, limited, OffsetSpec.earliest()) > 500);
    List<Row> rows = read(client, limited);
    assertThat(rows).hasSizeGreaterThan(RECORDS - REMOTE);
    assertThat(rows).isEqualTo(rows(RECORDS - rows.size(), RECORDS));
  }

  @Test
  void disablingKeepsTheRemoteRecordsUnlessTheirDeletionIsPermitted() throws Exception {
    TopicPartition disabled = offloaded(client, "disabled");
    String topic = disabled.topic();
    assertThatThrownBy(() -> client.set(TOPIC, topic, "remote.storage.enable", "false"))
        .hasCauseInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining("remote.log.delete.on.disable=true");
    assertThatThrownBy(() -> client.set(TOPIC, topic, "remote.log.copy.disable", "true"))
        .hasMessageContaining("local.retention.bytes");
    assertThatThrownBy(() -> client.set(TOPIC, topic, "cleanup.policy", "compact"))
        .hasMessageContaining("compacted");

    client.set(TOPIC, topic, "local.retention.bytes", "-2");
    client.set(TOPIC, topic, "remote.log.copy.disable", "true");
    write(client, disabled, rows(RECORDS, 2 * RECORDS));
    client.takePoint();
    assertThat(read(client, disabled)).isEqualTo(rows(0, 2 * RECORDS));
    long localStart = offset(client, disabled, OffsetSpec.earliestLocal());
    assertThat(localStart).isLessThan(RECORDS);

    client.set(TOPIC, topic, "remote.log.delete.on.disable", "true");
    client.set(TOPIC, topic, "remote.storage.enable", "false");
    eventually().until(() -> offset(client, disabled, OffsetSpec.earliest()) == localStart);
    assertThat(read(client, disabled)).isEqualTo(rows((int) localStart, 2 * RECORDS));
    assertThat(offset(client, disabled, OffsetSpec.latestTiered())).isEqualTo(-1);

    client.set(TOPIC, topic, "remote.log.copy.disable", "false");
    client.set(TOPIC, topic, "remote.storage.enable", "true");
    client.set(TOPIC, topic, "local.retention.bytes", "4096");
    awaitLocalStart(client, disabled, RECORDS + REMOTE);
    assertThat(read(client, disabled)).isEqualTo(rows((int) localStart, 2 * RECORDS));
  }

  @Test
  void commandsVerifyRestoreAndConsumeBothTiers() throws Exception {
    TopicPartition events = offloaded(client, "events");
    client.takePoint();

    assertThat(run(cluster, "consume events --to-end").lines())
        .containsExactlyElementsOf(rows(0, RECORDS).stream().map(Row::value).toList());
    assertThat(run(cluster, "backup verify")).contains("is intact");
    run(cluster, "backup restore --topic events --as copy");

    var copy = new TopicPartition("copy", 0);
    assertThat(read(client, copy)).isEqualTo(rows(0, RECORDS));
    write(client, copy, rows(RECORDS, 2 * RECORDS));
    awaitLocalStart(client, copy, RECORDS + REMOTE);
    assertThat(read(client, copy)).isEqualTo(rows(0, 2 * RECORDS));
    assertThat(read(client, events)).isEqualTo(rows(0, RECORDS));
  }

  @Test
  void mirrorCopiesBothTiers() throws Exception {
    TopicPartition mirrored = offloaded(client, "mirrored");
    try (var target = ClusterFork.start(1, directory.directory("mirror"));
        var reader = new BackupClient(target)) {
      run(target, "mirror create old --topics mirrored --from " + cluster.bootstrap());

      eventually()
          .ignoreExceptions()
          .until(() -> offset(reader, mirrored, OffsetSpec.latest()) == RECORDS);
      assertThat(read(reader, mirrored)).isEqualTo(rows(0, RECORDS));
    }
  }

  @Test
  void joiningBrokerCopiesOnlyTheLocalPartAndServesBothTiers() throws Exception {
    try (ClusterFork growing = directory.start(1, "growing", SETTINGS);
        var own = new BackupClient(growing)) {
      own.takePoint();
      TopicPartition moved = offloaded(own, "moved");
      int firstEpoch = list(own, moved, OffsetSpec.forTimestamp(0)).leaderEpoch().orElseThrow();
      growing.join(
          directory.directory("growing"), directory.settings(SETTINGS).toArray(String[]::new));

      var reassignment = Optional.of(new NewPartitionReassignment(List.of(2)));
      own.admin().alterPartitionReassignments(Map.of(moved, reassignment)).all().get();
      eventually().until(() -> leaderOf(own, moved) == 2);

      assertThat(ReplicaFiles.values(logOf(growing.data(2), moved)))
          .contains("v" + (RECORDS - 1))
          .hasSizeLessThanOrEqualTo(RECORDS - REMOTE);
      assertThat(read(own, moved)).isEqualTo(rows(0, RECORDS));
      write(own, moved, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(own, moved, RECORDS + REMOTE);
      assertThat(read(own, moved)).isEqualTo(rows(0, 2 * RECORDS));
      // The consumer validates this position with OffsetForLeaderEpoch.
      try (var consumer = consumer(own)) {
        consumer.assign(List.of(moved));
        consumer.seek(moved, new OffsetAndMetadata(100, Optional.of(firstEpoch), ""));
        assertThat(poll(consumer, 2 * RECORDS - 100)).isEqualTo(rows(100, 2 * RECORDS));
      }
    }
  }

  @Test
  void everyReplicaDropsItsSegmentsAndRecordsSurviveFailoverAndReplacedDisk() throws Exception {
    String[] settings = {
      SETTINGS[0],
      SETTINGS[1],
      "broker.rack=r{node}",
      "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"
    };
    try (ClusterFork three = directory.start(3, "three", settings);
        var own = new BackupClient(three)) {
      own.takePoint();
      TopicPartition replicated = offloaded(own, "replicated");
      for (int node = 1; node <= 3; node++) {
        awaitOnlyTailOnDisk(three.data(node), replicated);
        try (var consumer = consumer(own, Map.of("client.rack", "r" + node))) {
          consumer.assign(List.of(replicated));
          consumer.seek(replicated, 0);
          assertThat(poll(consumer, RECORDS)).isEqualTo(rows(0, RECORDS));
        }
      }

      int leader = leaderOf(own, replicated);
      three.broker(leader).kill();
      assertThat(read(own, replicated)).isEqualTo(rows(0, RECORDS));
      write(own, replicated, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(own, replicated, RECORDS + REMOTE);
      ReplicaFiles.delete(logOf(three.data(leader), replicated));
      three.broker(leader).restart();

      eventually()
          .ignoreExceptions()
          .until(() -> {
            own.admin().electLeaders(ElectionType.PREFERRED, Set.of(replicated)).all().get();
            return leaderOf(own, replicated) == leader;
          });
      assertThat(ReplicaFiles.values(logOf(three.data(leader), replicated)))
          .hasSizeLessThanOrEqualTo(RECORDS - REMOTE);
      assertThat(read(own, replicated)).isEqualTo(rows(0, 2 * RECORDS));
      write(own, replicated, rows(2 * RECORDS, 3 * RECORDS));
      awaitLocalStart(own, replicated, 2 * RECORDS + REMOTE);
      assertThat(read(own, replicated)).isEqualTo(rows(0, 3 * RECORDS));
    }
  }

  @Test
  void expiryOfPointsKeepsTheRecordsOfLiveRestoredAndUndeletedTopics() throws Exception {
    try (ClusterFork expiring = directory.start(1, "expiring", EXPIRING);
        var own = new BackupClient(expiring)) {
      own.takePoint();
      TopicPartition original = offloaded(own, "original");
      TopicPartition undeleted = offloaded(own, "undeleted");
      own.admin().deleteTopics(List.of("undeleted")).all().get();
      awaitExpiry(own);
      assertThat(read(own, original)).isEqualTo(rows(0, RECORDS));
      run(expiring, "topic restore undeleted");
      assertThat(read(own, undeleted)).isEqualTo(rows(0, RECORDS));

      own.restore(own.takePoint(), BackupClient.topicAs("original", "copy"));
      List<Path> chunks = BackupDirectory.chunks(own.takePoint().url(), own.id("original"));
      run(expiring, "topic delete original --purge");
      awaitExpiry(own);
      assertThat(read(own, new TopicPartition("copy", 0))).isEqualTo(rows(0, RECORDS));

      run(expiring, "topic delete copy --purge");
      eventually().untilAsserted(() -> assertThat(chunks).isNotEmpty().noneMatch(Files::exists));
    }
  }

  /** Waits until the chunks of records that are deleted now have left the store. */
  private static void awaitExpiry(BackupClient client) throws Exception {
    TopicPartition witness = offloaded(client, "witness-" + UUID.randomUUID());
    Path chunk =
        BackupDirectory.chunks(client.takePoint().url(), client.id(witness.topic())).getLast();
    write(client, witness, rows(RECORDS, 2 * RECORDS));
    awaitLocalStart(client, witness, RECORDS + REMOTE);
    deleteBefore(client, witness, RECORDS + 500);
    eventually().until(() -> !Files.exists(chunk));
    assertThat(read(client, witness)).isEqualTo(rows(RECORDS + 500, 2 * RECORDS));
  }

  @Test
  void restoredClusterReadsBothTiersAndLeavesTheSourceBackupUnchanged() throws Exception {
    PointRef point;
    TopicPartition history;
    try (ClusterFork source = directory.start(1, "source", SETTINGS);
        var own = new BackupClient(source)) {
      own.takePoint();
      history = offloaded(own, "history");
      point = own.takePoint();
    }
    var before = BackupDirectory.contents(BackupDirectory.of(point.url()));

    PointRef second;
    try (ClusterFork target = directory.start(1, "target", EXPIRING);
        var own = new BackupClient(target)) {
      own.restore(point, RestoreOptions.CLUSTER);
      assertThat(read(own, history)).isEqualTo(rows(0, RECORDS));
      write(own, history, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(own, history, RECORDS + REMOTE);
      deleteBefore(own, history, 503);
      awaitExpiry(own);
      assertThat(read(own, history)).isEqualTo(rows(503, 2 * RECORDS));
      assertThat(run(target, "backup verify")).contains("is intact");
      second = own.takePoint();
    }
    assertThat(BackupDirectory.contents(BackupDirectory.of(point.url()))).isEqualTo(before);

    try (ClusterFork third = directory.start(1, "third", SETTINGS);
        var own = new BackupClient(third)) {
      own.restore(second, RestoreOptions.CLUSTER);
      assertThat(read(own, history)).isEqualTo(rows(503, 2 * RECORDS));
    }
  }

  @Test
  void manyPartitionsWithLargeBatchesLeaveTheDiskByAge() throws Exception {
    int partitions = 24;
    int each = 200;
    String[] settings = {SETTINGS[0], SETTINGS[1], "backup.url=file://" + directory.store()};
    try (ClusterFork large = ClusterFork.start(1, directory.directory("large"), settings);
        var own = new BackupClient(large)) {
      own.takePoint();
      own.create(
          "large", partitions, Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
      try (var producer = own.producer(Map.of("batch.size", 900_000, "linger.ms", 100))) {
        for (int i = 0; i < partitions * each; i++) {
          var _ = producer.send(new ProducerRecord<>("large", i % partitions, "key", padded(i)));
        }
      }
      for (int partition = 0; partition < partitions; partition++) {
        awaitLocalStart(own, new TopicPartition("large", partition), each);
      }

      Map<Integer, List<Row>> rows = own.read("large");
      for (int partition = 0; partition < partitions; partition++) {
        assertThat(rows.get(partition).size()).isEqualTo(each);
        for (Row row : rows.get(partition)) {
          assertThat(row.value().equals(padded(row.offset() * partitions + partition))).isTrue();
        }
      }
    }
  }

  private static String padded(long number) {
    return number + "x".repeat(30_000);
  }

  @Test
  void stalledS3StoreDelaysOnlyRemoteReadsAndFaultyOneLosesNothing() throws Exception {
    try (S3Server server = S3Server.start(directory.directory("seaweed"));
        var proxy = new S3Proxy(server);
        ClusterFork remote =
            directory.start(
                1,
                "s3",
                SETTINGS[0],
                SETTINGS[1],
                "backup.request.timeout.ms=2000",
                proxy.settings("tiers")[0],
                proxy.settings("tiers")[1]);
        var own = new BackupClient(remote);
        var consumer = consumer(own)) {
      own.takePoint();
      TopicPartition stalled = offloaded(own, "stalled");
      TopicPartition fresh = create(own, "fresh");

      proxy.always(Fault.STALL);
      consumer.assign(List.of(stalled, fresh));
      consumer.seek(stalled, 0);
      consumer.seek(fresh, 0);
      var lookup = own.admin().listOffsets(Map.of(stalled, OffsetSpec.forTimestamp(timeOf(55))));
      write(own, fresh, rows(0, RECORDS));
      assertThat(poll(consumer, RECORDS)).isEqualTo(rows(0, RECORDS));
      eventually()
          .until(() -> {
            assertThat(consumer.poll(POLL)).isEmpty();
            return remote.broker(1).logTail().contains("read tiered records");
          });
      assertThat(offset(own, fresh, OffsetSpec.earliestLocal())).isZero();

      proxy.sometimes(1, 0.1, List.of(Fault.UNAVAILABLE, Fault.DISCONNECT, Fault.CUT_RESPONSE));
      assertThat(poll(consumer, RECORDS)).isEqualTo(rows(0, RECORDS));
      assertThat(lookup.partitionResult(stalled).get().offset()).isEqualTo(55);
      proxy.always(Fault.NONE);
      awaitLocalStart(own, fresh, REMOTE);
      assertThat(read(own, fresh)).isEqualTo(rows(0, RECORDS));
    }
  }

  @Test
  void consumerAtTheLocalStartIsNeverOutOfRangeWhileItMoves() throws Exception {
    TopicPartition moving = offloaded(client, "moving");
    int end = RECORDS;
    try (var consumer = consumer(client)) {
      consumer.assign(List.of(moving));
      for (int round = 0; round < 4; round++, end += RECORDS) {
        long start = offset(client, moving, OffsetSpec.earliestLocal());
        long least = (long) end + REMOTE;
        write(client, moving, rows(end, end + RECORDS));
        eventually()
            .until(() -> {
              boolean hasMoved = offset(client, moving, OffsetSpec.earliestLocal()) >= least;
              consumer.seek(moving, start);
              List<Row> rows = poll(consumer, 1);
              assertThat(rows).isEqualTo(rows((int) start, (int) start + rows.size()));
              assertThat(offset(client, moving, OffsetSpec.earliest())).isZero();
              return hasMoved;
            });
      }
    }
  }

  @Test
  void consoleReadsAndSearchesRemoteRecords() throws Exception {
    offloaded(client, "shown");

    assertThat(page("topic=shown&from=earliest&limit=2"))
        .contains("\"stored\":" + RECORDS, "\"offset\":0,", "\"offset\":1,");
    assertThat(page("topic=shown&from=earliest&find=v999")).contains("\"offset\":999,");
  }

  private static String page(String query) throws IOException {
    URI uri = URI.create(cluster.broker(1).console() + "/api/records?" + query);
    try (var body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void damagedRemoteRecordIsReportedAndNeitherDeliveredNorSkipped() throws Exception {
    try (ClusterFork damaged = directory.start(1, "damaged", SETTINGS);
        var own = new BackupClient(damaged);
        var consumer = consumer(own)) {
      own.takePoint();
      TopicPartition rotten = offloaded(own, "rotten");
      Path store = BackupDirectory.of(own.takePoint().url()).resolve("log");
      Path chunk = ReplicaFiles.filesContaining(store, "v999").getFirst();
      String intact = Files.readString(chunk, StandardCharsets.ISO_8859_1);
      Files.writeString(chunk, intact.replace("v999", "w999"), StandardCharsets.ISO_8859_1);

      List<Row> rows = new ArrayList<>();
      consumer.assign(List.of(rotten));
      consumer.seek(rotten, 0);
      eventually()
          .until(() -> {
            consumer.poll(POLL).forEach(it -> rows.add(rowOf(it)));
            return damaged.broker(1).logTail().contains("read tiered records");
          });
      assertThat(rows).hasSizeLessThan(1_000);
      assertThat(DureProcess.runWithDefaultTimeout(damaged.bootstrap(), "", "doctor").out())
          .contains("Tiered storage fails for topic rotten", chunk.getFileName().toString());
      assertVerifyNames(damaged, chunk);
      write(own, rotten, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(own, rotten, RECORDS + REMOTE);
      own.takePoint();
      assertVerifyNames(damaged, chunk);

      Files.writeString(chunk, intact, StandardCharsets.ISO_8859_1);
      rows.addAll(poll(consumer, 2 * RECORDS - rows.size()));
      assertThat(rows).isEqualTo(rows(0, 2 * RECORDS));
      assertThat(run(damaged, "backup verify")).contains("is intact");
    }
  }

  private static void assertVerifyNames(ClusterFork on, Path chunk) throws Exception {
    var result = DureProcess.runWithDefaultTimeout(on.bootstrap(), "", "backup", "verify");
    assertThat(result.out() + result.errors()).contains(chunk.getFileName().toString());
    assertThat(result.status()).isEqualTo(1);
  }

  private static int leaderOf(BackupClient client, TopicPartition partition) throws Exception {
    var topics = client.admin().describeTopics(List.of(partition.topic())).allTopicNames().get();
    var leader = topics.get(partition.topic()).partitions().getFirst().leader();
    return leader == null ? -1 : leader.id();
  }

  private static String run(ClusterFork on, String line) throws Exception {
    return assertSuccess(DureProcess.runWithDefaultTimeout(on.bootstrap(), "", line.split(" ", -1)))
        .out();
  }

  private static TopicPartition create(BackupClient client, String topic) throws Exception {
    client.create(topic, 1, TIERED);
    return new TopicPartition(topic, 0);
  }

  /** Creates a topic with {@link #RECORDS} records, and waits until most have left the disk. */
  private static TopicPartition offloaded(BackupClient client, String topic) throws Exception {
    TopicPartition partition = create(client, topic);
    write(client, partition, rows(0, RECORDS));
    awaitLocalStart(client, partition, REMOTE);
    return partition;
  }

  private static void awaitLocalStart(BackupClient client, TopicPartition partition, long least) {
    eventually()
        .until(() -> offset(client, partition, OffsetSpec.earliestLocal()), it -> it >= least);
  }

  private static void awaitOnlyTailOnDisk(Path data, TopicPartition partition) {
    eventually()
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(ReplicaFiles.values(logOf(data, partition)))
                .contains("v" + (RECORDS - 1))
                .hasSizeLessThanOrEqualTo(RECORDS - REMOTE));
  }

  private static Path logOf(Path data, TopicPartition partition) {
    return data.resolve(partition.toString());
  }

  private static long timeOf(int offset) {
    return FIRST_MS + 10L * offset;
  }

  private static List<Row> rows(int from, int end) {
    return IntStream.range(from, end).mapToObj(i -> new Row(i, timeOf(i), "v" + i)).toList();
  }

  private static Row rowOf(ConsumerRecord<String, String> record) {
    return new Row(record.offset(), record.timestamp(), record.value());
  }

  private static void write(BackupClient client, TopicPartition partition, List<Row> rows) {
    try (var producer = client.producer(Map.of("batch.size", 1024))) {
      List<Future<?>> sent = new ArrayList<>();
      for (Row row : rows) {
        sent.add(
            producer.send(
                new ProducerRecord<>(partition.topic(), 0, row.timestampMs(), "key", row.value())));
      }
      assertThat(sent).allSatisfy(it -> assertThat(it).succeedsWithin(BackupClient.TIMEOUT));
    }
  }

  private static List<Row> read(BackupClient client, TopicPartition partition) {
    return client.read(partition.topic()).get(partition.partition());
  }

  /** Returns a consumer that throws if an offset is out of range. */
  private static KafkaConsumer<String, String> consumer(BackupClient client) {
    return consumer(client, Map.of());
  }

  private static KafkaConsumer<String, String> consumer(BackupClient client, Map<String, ?> more) {
    Map<String, Object> settings = client.settings(more);
    settings.put("auto.offset.reset", "none");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private static List<Row> poll(KafkaConsumer<String, String> consumer, int least) {
    List<Row> rows = new ArrayList<>();
    eventually()
        .until(() -> {
          consumer.poll(POLL).forEach(it -> rows.add(rowOf(it)));
          return rows.size() >= least;
        });
    return rows;
  }

  private static ListOffsetsResultInfo list(
      BackupClient client, TopicPartition partition, OffsetSpec spec) throws Exception {
    return client.admin().listOffsets(Map.of(partition, spec)).partitionResult(partition).get();
  }

  private static long offset(BackupClient client, TopicPartition partition, OffsetSpec spec)
      throws Exception {
    return list(client, partition, spec).offset();
  }
}

package io.dure.it.backup;

import static io.dure.it.fixture.BackupClient.eventually;
import static io.dure.it.fixture.TieredTopics.FIRST_MS;
import static io.dure.it.fixture.TieredTopics.FREQUENT_POINTS;
import static io.dure.it.fixture.TieredTopics.FREQUENT_RETENTION;
import static io.dure.it.fixture.TieredTopics.POLL;
import static io.dure.it.fixture.TieredTopics.RECORDS;
import static io.dure.it.fixture.TieredTopics.REMOTE;
import static io.dure.it.fixture.TieredTopics.awaitLocalStart;
import static io.dure.it.fixture.TieredTopics.awaitOnlyTailOnDisk;
import static io.dure.it.fixture.TieredTopics.consumer;
import static io.dure.it.fixture.TieredTopics.createTiered;
import static io.dure.it.fixture.TieredTopics.deleteBefore;
import static io.dure.it.fixture.TieredTopics.list;
import static io.dure.it.fixture.TieredTopics.offloaded;
import static io.dure.it.fixture.TieredTopics.offset;
import static io.dure.it.fixture.TieredTopics.poll;
import static io.dure.it.fixture.TieredTopics.read;
import static io.dure.it.fixture.TieredTopics.rowOf;
import static io.dure.it.fixture.TieredTopics.rows;
import static io.dure.it.fixture.TieredTopics.run;
import static io.dure.it.fixture.TieredTopics.timeOf;
import static io.dure.it.fixture.TieredTopics.write;
import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupClient.Row;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.ClusterFork;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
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
  private static BackupDirectory directory;
  private static ClusterFork cluster;
  private static BackupClient client;

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    directory = new BackupDirectory(root);
    cluster =
        directory.start(1, "shared", FREQUENT_POINTS, FREQUENT_RETENTION, "console=127.0.0.1:0");
    client = new BackupClient(cluster);
    client.takePoint();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Test
  @Tag("check")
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
    TopicPartition payments = createTiered(client, "payments");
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
    TopicPartition times = createTiered(client, "times");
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
}

package io.dure.it;

import static io.dure.it.BackupClient.eventually;
import static io.dure.it.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.BackupClient.Row;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Creates, writes and reads the tiered topics of integration tests. */
final class TieredTopics {
  static final String[] SETTINGS = {
    "backup.interval.ms=1000", "log.retention.check.interval.ms=500"
  };
  private static final Map<String, String> TIERED =
      Map.of(
          "remote.storage.enable", "true",
          "internal.segment.bytes", "4096",
          "local.retention.bytes", "4096",
          "retention.ms", "-1");
  static final int RECORDS = 2_000;

  /** Local retention removes at least the records below this offset. */
  static final int REMOTE = 1_400;

  static final long FIRST_MS = 1_700_000_000_000L;
  static final Duration POLL = Duration.ofMillis(50);

  private TieredTopics() {}

  static long deleteBefore(BackupClient client, TopicPartition partition, long offset)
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

  static String run(ClusterFork on, String line) throws Exception {
    return assertSuccess(DureProcess.runWithDefaultTimeout(on.bootstrap(), "", line.split(" ", -1)))
        .out();
  }

  static TopicPartition createTiered(BackupClient client, String topic) throws Exception {
    client.create(topic, 1, TIERED);
    return new TopicPartition(topic, 0);
  }

  /** Creates a topic with {@link #RECORDS} records, and waits until most have left the disk. */
  static TopicPartition offloaded(BackupClient client, String topic) throws Exception {
    TopicPartition partition = createTiered(client, topic);
    write(client, partition, rows(0, RECORDS));
    awaitLocalStart(client, partition, REMOTE);
    return partition;
  }

  static void awaitLocalStart(BackupClient client, TopicPartition partition, long least) {
    eventually()
        .until(() -> offset(client, partition, OffsetSpec.earliestLocal()), it -> it >= least);
  }

  static void awaitOnlyTailOnDisk(Path data, TopicPartition partition) {
    eventually()
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(ReplicaFiles.values(logOf(data, partition)))
                .contains("v" + (RECORDS - 1))
                .hasSizeLessThanOrEqualTo(RECORDS - REMOTE));
  }

  static Path logOf(Path data, TopicPartition partition) {
    return data.resolve(partition.toString());
  }

  static long timeOf(int offset) {
    return FIRST_MS + 10L * offset;
  }

  static List<Row> rows(int from, int end) {
    return IntStream.range(from, end).mapToObj(i -> new Row(i, timeOf(i), "v" + i)).toList();
  }

  static Row rowOf(ConsumerRecord<String, String> record) {
    return new Row(record.offset(), record.timestamp(), record.value());
  }

  static void write(BackupClient client, TopicPartition partition, List<Row> rows) {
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

  static List<Row> read(BackupClient client, TopicPartition partition) {
    return client.read(partition.topic()).get(partition.partition());
  }

  /** Returns a consumer that throws if an offset is out of range. */
  static KafkaConsumer<String, String> consumer(BackupClient client) {
    return consumer(client, Map.of());
  }

  static KafkaConsumer<String, String> consumer(BackupClient client, Map<String, ?> more) {
    Map<String, Object> settings = client.settings(more);
    settings.put("auto.offset.reset", "none");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  static List<Row> poll(KafkaConsumer<String, String> consumer, int least) {
    List<Row> rows = new ArrayList<>();
    eventually()
        .until(() -> {
          consumer.poll(POLL).forEach(it -> rows.add(rowOf(it)));
          return rows.size() >= least;
        });
    return rows;
  }

  static ListOffsetsResultInfo list(BackupClient client, TopicPartition partition, OffsetSpec spec)
      throws Exception {
    return client.admin().listOffsets(Map.of(partition, spec)).partitionResult(partition).get();
  }

  static long offset(BackupClient client, TopicPartition partition, OffsetSpec spec)
      throws Exception {
    return list(client, partition, spec).offset();
  }
}

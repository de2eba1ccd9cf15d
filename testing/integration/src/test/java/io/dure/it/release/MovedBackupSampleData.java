package io.dure.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupClient.Row;
import io.dure.it.fixture.TieredTopics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A backup with several points whose URL no longer exists. It has a compacted topic, a group, and a
 * tiered topic whose remote records have two leader epochs and an aborted transaction.
 *
 * <p>The main method stores the data with a released version, and archives its data directory and
 * backup for {@link ReleasedBackupIT}: {@code MovedBackupSampleData DURE_DIRECTORY PORT ARCHIVE}.
 */
final class MovedBackupSampleData {
  static final TopicPartition HISTORY = new TopicPartition("history", 0);
  static final String GROUP = "reader";
  static final String KEEP_POINTS = "backup.retention.ms=" + Long.MAX_VALUE / 2;

  /** The group's offsets in the first and the second leader epoch. */
  static final long OLD_POSITION = 77;

  static final long POSITION = 1_500;

  /** The first offset of the aborted transaction, whose marker ends the first leader epoch. */
  private static final int ABORTED = 1_000;

  static final int SECOND_EPOCH = ABORTED + 6;
  static final List<Row> OLD_ROWS = TieredTopics.rows(0, ABORTED);
  private static final List<Row> NEW_ROWS = TieredTopics.rows(SECOND_EPOCH, TieredTopics.RECORDS);
  static final List<Row> ROWS = Stream.concat(OLD_ROWS.stream(), NEW_ROWS.stream()).toList();

  private MovedBackupSampleData() {}

  public static void main(String[] args) throws Exception {
    Path directory = Files.createTempDirectory("released-");
    Path original = Files.createDirectory(directory.resolve("original"));
    String address = "127.0.0.1:" + args[1];
    List<String> options =
        Stream.of(
                "backup.url=file://" + original,
                KEEP_POINTS,
                "log.retention.check.interval.ms=500",
                "log.cleaner.backoff.ms=100")
            .flatMap(it -> Stream.of("-c", it))
            .toList();
    for (boolean isFirst : List.of(true, false)) {
      Process broker = SampleData.start(args[0], address, directory.resolve("data"), options);
      try (var client = new BackupClient(address, Map.of())) {
        client.takePoint();
        if (isFirst) {
          storeFirstEpoch(client);
        } else {
          TieredTopics.write(client, HISTORY, NEW_ROWS);
          offload(client, TieredTopics.REMOTE, POSITION);
        }
      } finally {
        broker.destroy();
        broker.waitFor();
      }
    }
    Files.move(original, directory.resolve("store"));
    SampleData.archive(directory, args[2], "data", "store");
  }

  private static void storeFirstEpoch(BackupClient client) throws Exception {
    BackupSampleData.storeTable(client);
    TieredTopics.createTiered(client, HISTORY.topic());
    TieredTopics.write(client, HISTORY, OLD_ROWS);
    try (var producer = client.producer(Map.of("transactional.id", "app"))) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int offset = ABORTED; offset < SECOND_EPOCH - 1; offset++) {
        long timeMs = TieredTopics.timeOf(offset);
        producer.send(new ProducerRecord<>(HISTORY.topic(), 0, timeMs, "key", "aborted")).get();
      }
      producer.abortTransaction();
    }
    assertThat(TieredTopics.read(client, HISTORY)).isEqualTo(OLD_ROWS);
    offload(client, ABORTED / 2, OLD_POSITION);
  }

  /** Ends with a point that has the remote records and the group's position. */
  private static void offload(BackupClient client, long localStart, long position)
      throws Exception {
    var offsets = Map.of(HISTORY, new OffsetAndMetadata(position));
    client.admin().alterConsumerGroupOffsets(GROUP, offsets).all().get();
    client.takePoint();
    TieredTopics.awaitLocalStart(client, HISTORY, localStart);
    client.takePoint();
  }
}

package io.dure.it.release;

import static io.dure.it.fixture.TieredTopics.RECORDS;
import static io.dure.it.fixture.TieredTopics.REMOTE;
import static io.dure.it.fixture.TieredTopics.rows;
import static io.dure.it.fixture.TieredTopics.timeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.TieredTopics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The data of {@code dure.version} 3, which releases since 3747d6d5 store in addition to {@link
 * RestoredSampleData}: the measured size and the index of timestamps of tiered records, the largest
 * timestamps of closed segments, the write times of producers, and settings without effect. {@link
 * ClusterSampleData} has what requires several brokers. None of it expires.
 */
final class MeasuredSampleData {
  private static final TopicPartition SIZED = new TopicPartition("sized", 0);
  private static final TopicPartition SEGMENTED = new TopicPartition("segmented", 0);
  private static final String TUNING = "num.io.threads";
  private static final int PER_CHUNK = 200;

  private MeasuredSampleData() {}

  static void store(String bootstrap) throws Exception {
    try (var client = new BackupClient(bootstrap, Map.of())) {
      client.set(ConfigResource.Type.BROKER, "", TUNING, "12");
      client.create(
          SEGMENTED.topic(),
          1,
          Map.of("internal.segment.bytes", "4096", "retention.ms", "-1", "retention.bytes", "-2"));
      TieredTopics.write(client, SEGMENTED, rows(0, RECORDS));

      TieredTopics.createTiered(client, SIZED.topic());
      for (int from = 0; from < RECORDS; from += PER_CHUNK) {
        TieredTopics.write(client, SIZED, rows(from, from + PER_CHUNK));
        client.takePoint();
      }
      TieredTopics.awaitLocalStart(client, SIZED, REMOTE);
      limit(client, 24_000);
      client.takePoint();
    }
  }

  /** Verifies the data, and lets retention continue from the stored size. */
  static void check(String bootstrap) throws Exception {
    try (var client = new BackupClient(bootstrap, Map.of())) {
      assertThat(client.get(ConfigResource.Type.BROKER, "", TUNING)).isEqualTo("12");
      assertThat(client.get(ConfigResource.Type.TOPIC, SEGMENTED.topic(), "retention.bytes"))
          .isEqualTo("-2");
      assertThat(TieredTopics.read(client, SEGMENTED)).isEqualTo(rows(0, RECORDS));
      assertThat(start(client)).isBetween(1, RECORDS / 2);
      assertThat(TieredTopics.read(client, SIZED)).isEqualTo(rows(start(client), RECORDS));
      for (TopicPartition partition : List.of(SEGMENTED, SIZED)) {
        var time = OffsetSpec.forTimestamp(timeOf(RECORDS / 2));
        assertThat(TieredTopics.offset(client, partition, time)).isEqualTo(RECORDS / 2);
      }

      limit(client, 17_000);
      assertThat(start(client)).isLessThan(REMOTE);
      assertThat(TieredTopics.read(client, SIZED)).isEqualTo(rows(start(client), RECORDS));
    }
  }

  /** Lowers {@code retention.bytes}, and waits until it has deleted records. */
  private static void limit(BackupClient client, int bytes) throws Exception {
    int before = start(client);
    client.set(
        ConfigResource.Type.TOPIC, SIZED.topic(), "retention.bytes", Integer.toString(bytes));
    BackupClient.eventually()
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          client.takePoint();
          return start(client) > before;
        });
  }

  private static int start(BackupClient client) throws Exception {
    return (int) TieredTopics.offset(client, SIZED, OffsetSpec.earliest());
  }
}

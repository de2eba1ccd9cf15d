package io.dure.it.release;

import static io.dure.it.fixture.TieredTopics.RECORDS;
import static io.dure.it.fixture.TieredTopics.REMOTE;
import static io.dure.it.fixture.TieredTopics.rows;
import static io.dure.it.release.SampleData.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.ShareQueue;
import io.dure.it.fixture.TieredTopics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The data of {@code dure.version} 2, which releases since 160e4817 store in addition to {@link
 * TieredSampleData}: accepted gaps, a merged chunk, a purged topic, restored history that is in
 * another cluster's backup, a transferred queue, and a mirror's tiered copy. None of it expires.
 */
final class RestoredSampleData {
  private static final TopicPartition GAPPED = new TopicPartition("gapped", 0);
  private static final TopicPartition QUIET = new TopicPartition("quiet", 0);
  private static final TopicPartition HISTORY = new TopicPartition("history", 0);
  private static final TopicPartition STANDBY = new TopicPartition("standby", 0);
  private static final String QUEUE = "reminders";
  private static final String COPY_RATE = "remote.log.manager.copy.max.bytes.per.second";
  private static final String RETENTION_MS = Long.toString(Long.MAX_VALUE / 4);
  private static final long YEAR_2200_MS = 7_258_118_400_000L;
  private static final int GAP_FROM = 500;
  private static final int GAP_END = 600;
  private static final int SMALL_CHUNKS = 20;
  private static final int JOBS = 400;

  private RestoredSampleData() {}

  /**
   * @param source the address of another cluster with the same store
   */
  static void store(String bootstrap, String source) throws Exception {
    try (var client = new BackupClient(bootstrap, Map.of());
        var other = new BackupClient(source, Map.of())) {
      client.set(ConfigResource.Type.BROKER, "", "backup.retention.ms", RETENTION_MS);
      client.create("purged", 1, Map.of());
      client.produce("purged", 0, 1);
      client.create(QUIET.topic(), 1, Map.of("retention.ms", "-1"));
      for (int i = 0; i < SMALL_CHUNKS; i++) {
        TieredTopics.write(client, QUIET, rows(i, i + 1));
        client.takePoint();
      }
      run(bootstrap, "topic delete purged --purge --yes");
      BackupClient.eventually().until(() -> chunks(client, QUIET).size() > SMALL_CHUNKS);

      writeAndLoseChunk(client, GAPPED);
      assertThat(DureProcess.run(bootstrap, "", "backup", "verify").status()).isOne();
      client.awaitStatus(it -> it.health().orElseThrow().damagedRanges() > 0);
      run(bootstrap, "backup accept-damage --yes");

      other.takePoint();
      TieredTopics.createTiered(other, STANDBY.topic());
      TieredTopics.write(other, STANDBY, rows(0, RECORDS));
      run(source, "config set topic standby local.retention.ms=1 segment.ms=1000 --yes");
      run(bootstrap, "mirror create standby --topics standby --from " + source);
      offload(client, STANDBY, REMOTE);
      run(bootstrap, "mirror pause standby");

      storeQueue(other, source);
      writeAndLoseChunk(other, HISTORY);
      // The limit keeps the restored history in the other cluster's backup.
      client.set(ConfigResource.Type.BROKER, "", COPY_RATE, "1");
      String from = other.status().url().orElseThrow();
      run(
          bootstrap,
          "backup restore --topic history --topic reminders --accept-gaps --yes --from " + from);
      run(bootstrap, "queue pending " + QUEUE);
    }
  }

  /** Leaves a dead record and a delayed one in tiered storage. */
  private static void storeQueue(BackupClient client, String bootstrap) throws Exception {
    try (var queue = new ShareQueue(bootstrap, QUEUE)) {
      TieredTopics.createTiered(client, QUEUE);
      client.set(ConfigResource.Type.TOPIC, QUEUE, "share.deliver.later.enable", "true");
      queue.configure("share.auto.offset.reset=earliest");
      queue.send("rejected");
      queue.sendForLater("later", YEAR_2200_MS);
      client.produce(QUEUE, 0, JOBS);
      client.produce(QUEUE, 0, JOBS);
      offload(client, queue.partition(), 2);
      ShareQueue.process(
          queue.consumer(),
          2 * JOBS + 1,
          it -> it.offset() == 0 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
    }
  }

  private static void writeAndLoseChunk(BackupClient client, TopicPartition partition)
      throws Exception {
    TieredTopics.createTiered(client, partition.topic());
    for (var part : List.of(rows(0, GAP_FROM), rows(GAP_FROM, GAP_END), rows(GAP_END, RECORDS))) {
      TieredTopics.write(client, partition, part);
      client.takePoint();
    }
    offload(client, partition, REMOTE);
    for (Path chunk : chunks(client, partition)) {
      long last = Long.parseLong(chunk.getFileName().toString().split("_", 2)[0]);
      if (GAP_FROM <= last && last < GAP_END) {
        Files.delete(chunk);
      }
    }
  }

  private static List<Path> chunks(BackupClient client, TopicPartition partition) throws Exception {
    return BackupDirectory.chunks(client.takePoint().url(), client.id(partition.topic()));
  }

  private static void offload(BackupClient client, TopicPartition partition, long end) {
    BackupClient.eventually()
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .until(() -> {
          client.takePoint();
          return TieredTopics.offset(client, partition, OffsetSpec.earliestLocal()) >= end;
        });
  }

  /** Verifies the data, and lets the backup continue. */
  static void check(String bootstrap) throws Exception {
    try (var client = new BackupClient(bootstrap, Map.of());
        var queue = new ShareQueue(bootstrap, QUEUE)) {
      var withGap =
          Stream.concat(rows(0, GAP_FROM).stream(), rows(GAP_END, RECORDS).stream()).toList();
      assertThat(TieredTopics.read(client, GAPPED)).isEqualTo(withGap);
      assertThat(TieredTopics.read(client, HISTORY)).isEqualTo(withGap);
      assertThat(TieredTopics.read(client, STANDBY)).isEqualTo(rows(0, RECORDS));
      assertThat(client.get(ConfigResource.Type.BROKER, "", "backup.retention.ms"))
          .isEqualTo(RETENTION_MS);

      assertThat(run(bootstrap, "queue redrive reminders --all --yes"))
          .contains("redrove 1 record ");
      assertThat(ShareQueue.accept(queue.consumer(), 1)).hasToString("[rejected#1]");
      queue.awaitStatus(it -> it.summary().lag(2 * JOBS + 2) == 1 && it.summary().delayed() == 1);

      client.set(ConfigResource.Type.BROKER, "", COPY_RATE, Long.toString(Long.MAX_VALUE));
      run(bootstrap, "backup restore --topic quiet --as merged --yes");
      assertThat(client.read("merged").get(0)).isEqualTo(rows(0, SMALL_CHUNKS));
    }
  }
}

package io.dure.it.backup;

import static io.dure.it.fixture.TieredTopics.FREQUENT_POINTS;
import static io.dure.it.fixture.TieredTopics.FREQUENT_RETENTION;
import static io.dure.it.fixture.TieredTopics.RECORDS;
import static io.dure.it.fixture.TieredTopics.REMOTE;
import static io.dure.it.fixture.TieredTopics.awaitLocalStart;
import static io.dure.it.fixture.TieredTopics.offloaded;
import static io.dure.it.fixture.TieredTopics.read;
import static io.dure.it.fixture.TieredTopics.rows;
import static io.dure.it.fixture.TieredTopics.run;
import static io.dure.it.fixture.TieredTopics.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupClient.Row;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.ReplicaFiles;
import io.dure.model.BackupHealth;
import io.dure.model.BackupHealth.Damage;
import io.dure.model.BackupStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loses, moves and copies objects that have the only copy of tiered records. */
@Tag("soak")
class OnlyCopyIT {
  /** The records fill several chunks, but too few to be merged. */
  private static final String CHUNK_SIZE = "internal.backup.chunk.bytes=8192";

  private static final int LOST_OFFSET = 700;

  @TempDir Path root;

  @Test
  void lostObjectStaysVisibleUntilItIsPutBackOrAccepted() throws Exception {
    var directory = new BackupDirectory(root);
    try (ClusterFork cluster =
            directory.start(
                1,
                "cluster",
                FREQUENT_POINTS,
                FREQUENT_RETENTION,
                CHUNK_SIZE,
                "console=127.0.0.1:0");
        var client = new BackupClient(cluster)) {
      client.takePoint();
      TopicPartition logs = offloaded(client, "logs");
      Path chunk = chunkWith(directory, LOST_OFFSET);
      Path aside = Files.move(chunk, root.resolve("aside"));

      Damage damage = awaitDamage(client);
      assertThat(damage.isUnreadable()).isTrue();
      assertThat(damage.from()).isBetween(1L, (long) LOST_OFFSET);
      assertThat(damage.end()).isBetween(LOST_OFFSET + 1L, (long) REMOTE);
      assertOperatorSees(cluster, damage);

      cluster.broker(1).kill();
      cluster.broker(1).restart();
      cluster.broker(1).awaitReady();
      assertThat(awaitHealth(client, it -> it.checkedMs().isPresent()).damage())
          .containsExactly(damage);

      Files.copy(aside, chunk);
      awaitHealth(client, it -> it.damagedRanges() == 0);
      assertThat(run(cluster, "backup status")).contains("damage: none found");

      Files.delete(chunk);
      assertThat(awaitDamage(client)).isEqualTo(damage);
      assertConsumeStopsAt(cluster, damage);
      assertThat(fails(cluster, "backup accept-damage")).contains(offsets(damage), "add --yes");
      assertThat(run(cluster, "backup accept-damage --topic logs --partition 0 --yes -o json"))
          .containsPattern("\"offsets\": ?" + (damage.end() - damage.from()) + "\\D");

      List<Row> kept = new ArrayList<>(rows(0, (int) damage.from()));
      kept.addAll(rows((int) damage.end(), RECORDS));
      assertThat(read(client, logs)).isEqualTo(kept);
      assertThat(run(cluster, "doctor")).contains("No problems found");
      client.takePoint();
      assertThat(run(cluster, "backup verify")).contains("is intact");
    }
  }

  /** No further point is due, so only {@code verify} reads the objects. */
  @Test
  void restoreListsAndSkipsAGapInTheRecordsThatItDoesNotCopy() throws Exception {
    var directory = new BackupDirectory(root);
    try (ClusterFork cluster =
            directory.start(1, "cluster", FREQUENT_POINTS, FREQUENT_RETENTION, CHUNK_SIZE);
        var client = new BackupClient(cluster)) {
      client.takePoint();
      offloaded(client, "logs");
      client.takePoint();
      long all = run(cluster, "consume logs -e").lines().filter(it -> it.contains("v")).count();
      Files.delete(chunkWith(directory, LOST_OFFSET));
      Damage damage = awaitDamage(client);
      String restore = "backup restore --topic logs --as copy --yes";

      assertThat(fails(cluster, restore)).contains("--accept-gaps");
      assertThat(run(cluster, restore + " --accept-gaps")).contains("with 1 gap");

      assertThat(run(cluster, "consume copy -e").lines().filter(it -> it.contains("v")).count())
          .isEqualTo(all - (damage.end() - damage.from()));
    }
  }

  @Test
  void verifyRecordsEveryGapAndClearsThoseThatAreRepaired() throws Exception {
    var directory = new BackupDirectory(root);
    try (ClusterFork cluster =
            directory.start(1, "cluster", FREQUENT_POINTS, FREQUENT_RETENTION, CHUNK_SIZE);
        var client = new BackupClient(cluster)) {
      client.takePoint();
      offloaded(client, "logs");
      cluster.broker(1).kill();
      cluster.broker(1).restart(List.of("-c", "backup.interval.ms=3600000"));
      cluster.broker(1).awaitReady();
      awaitHealth(client, it -> it.checkedMs().isPresent());
      Path first = chunkWith(directory, 0);
      Path later = chunkWith(directory, REMOTE - 100);
      Path aside = Files.move(first, root.resolve("aside"));
      Files.delete(later);

      String output = fails(cluster, "backup verify");
      List<Damage> found = client.status().health().orElseThrow().damage();
      assertThat(found).hasSizeGreaterThan(1);
      assertThat(output)
          .containsPattern("(?s)offsets from 0 to.*offsets from [1-9]")
          .contains("accept-damage");

      Files.move(aside, first);
      assertThat(fails(cluster, "backup verify")).doesNotContain("offsets from 0 to");
      assertThat(client.status().health().orElseThrow().damage())
          .isNotEmpty()
          .noneMatch(it -> it.from() == 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"moved behind a link", "copied and given up", "not copied"})
  void recordsOutliveTheirPointsAndTheOldLocation(String change) throws Exception {
    var directory = new BackupDirectory(root);
    try (ClusterFork cluster =
            directory.start(
                1, "cluster", FREQUENT_POINTS, FREQUENT_RETENTION, "backup.retention.ms=3000");
        var client = new BackupClient(cluster)) {
      client.takePoint();
      TopicPartition logs = offloaded(client, "logs");
      assertThat(cluster.broker(1).stop()).isZero();
      Path next = root.resolve("next");
      if (change.equals("moved behind a link")) {
        Files.move(directory.store(), next);
        Files.createSymbolicLink(directory.store(), next);
      } else if (change.equals("copied and given up")) {
        ReplicaFiles.copy(directory.store(), next);
        ReplicaFiles.delete(directory.store());
      }
      cluster.broker(1).restart(List.of("-c", "backup.url=file://" + next));
      cluster.broker(1).awaitReady();
      write(client, logs, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(client, logs, RECORDS + REMOTE);

      awaitHealth(client, it -> it.otherLocations().isEmpty());
      assertThat(run(cluster, "backup status")).contains("other locations: none is needed");
      if (Files.exists(directory.store())) {
        Files.move(directory.store(), root.resolve("given-up"));
      }
      BackupHealth health = awaitSweepWithoutEarlierPoints(client);

      assertThat(health.damage()).isEmpty();
      assertThat(read(client, logs)).isEqualTo(rows(0, 2 * RECORDS));
    }
  }

  private static void assertOperatorSees(ClusterFork cluster, Damage damage) throws Exception {
    assertThat(run(cluster, "backup status"))
        .contains("logs-0, " + offsets(damage) + ": consumers cannot read them", damage.cause())
        .contains("backup accept-damage -b " + cluster.bootstrap() + " --topic=logs --partition 0");
    assertThat(fails(cluster, "backup create")).contains("the point lacks the offsets");
    assertThat(fails(cluster, "doctor"))
        .contains("critical", "Consumers cannot read the " + offsets(damage) + " of logs-0.");
    assertThat(cluster.broker(1).metrics()).contains("\ndure_backup_unreadable_ranges 1");
  }

  private static void assertConsumeStopsAt(ClusterFork cluster, Damage damage) throws Exception {
    var result =
        DureProcess.runWithDefaultTimeout(cluster.bootstrap(), "", "consume", "logs", "-e");

    assertThat(result.status()).as(result.toString()).isEqualTo(1);
    assertThat(result.out()).hasLineCount((int) damage.from());
    assertThat(result.errors()).contains(damage.cause(), "--partition 0 --offset " + damage.end());
    assertThat(run(cluster, "topic describe logs")).contains(damage.cause(), "accept-damage");
  }

  private static String offsets(Damage damage) {
    return "offsets " + damage.from() + " to " + (damage.end() - 1);
  }

  private static Path chunkWith(BackupDirectory directory, int offset) throws Exception {
    // The value is followed by the number of headers.
    List<Path> chunks = ReplicaFiles.filesContaining(directory.store(), "v" + offset + "\0");
    List<Path> ofLogs = chunks.stream().filter(it -> it.toString().contains("/log/")).toList();
    assertThat(ofLogs).hasSize(1);
    return ofLogs.getFirst();
  }

  private static BackupHealth awaitHealth(BackupClient client, Predicate<BackupHealth> condition) {
    return client
        .awaitStatus(it -> it.health().filter(condition).isPresent())
        .health()
        .orElseThrow();
  }

  private static Damage awaitDamage(BackupClient client) {
    return awaitHealth(client, it -> it.damagedRanges() > 0).damage().getFirst();
  }

  /** Waits for a whole sweep that begins after all current points have expired. */
  private static BackupHealth awaitSweepWithoutEarlierPoints(BackupClient client) {
    long nowMs = client.status().nowMs();
    BackupStatus expired = client.awaitStatus(it -> it.oldestMs().orElse(0L) > nowMs);
    return awaitHealth(client, it -> it.checkedMs().orElse(0L) > expired.nowMs());
  }

  private static String fails(ClusterFork cluster, String line) throws Exception {
    var result = DureProcess.runWithDefaultTimeout(cluster.bootstrap(), "", line.split(" ", -1));
    assertThat(result.status()).as(result.toString()).isEqualTo(1);
    return result.out() + result.errors();
  }
}

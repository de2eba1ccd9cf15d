package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.BackupKeys;
import io.dure.controller.api.Command;
import io.dure.model.RestoreOptions;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.sim.SimClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retention does not delete what a restore or an undeletion has just brought back. */
@Tag("slow")
class RestoredRetentionTest extends SweepScenario {
  private static final long RETENTION_MS = 12_000;

  /** Returns a cluster whose clock is beyond the retention of the source's records. */
  private ScriptedCluster laterCluster() {
    ScriptedCluster target = new ScriptedCluster(2, 3, site.store.objects()).start();
    target.cluster.runForMs(site.wallMs() - target.wallMs() + 2 * RETENTION_MS);
    return target;
  }

  private static long startOf(ScriptedCluster cluster, String topic) {
    PartitionId id = cluster.partition(topic);
    var outcome = new SimClient.Pending<LocateOutcome>();
    Partitions leading = cluster.cluster.sim(cluster.admin.awaitLeader(id)).node().partitions();
    leading.locate(id, new Locate.Earliest(), -1, Runnable::run, outcome);
    cluster.await("the lookup", outcome::isDone);
    return ((LocateOutcome.Found) outcome.get()).offset();
  }

  private static void assertKeptForOneRetention(ScriptedCluster target, String topic, long end) {
    target.awaitRestore();
    long restoredMs = target.wallMs();
    target.point();
    target.cluster.runForMs(2_500);
    assertThat(startOf(target, topic)).isZero();

    // Another restore replaces the record of this one, and the restarts change the leader.
    target.create("other", target.node(0));
    target.restore(target.point(), RestoreOptions.of(List.of("other")).as("copy"));
    target.awaitRestore();
    target.restartWith(BackupKeys.INTERVAL_MS, 1_000, target.cluster.voters());
    target.cluster.runForMs(restoredMs + RETENTION_MS - 500 - target.wallMs());
    assertThat(startOf(target, topic)).isZero();

    target.cluster.runForMs(4_000);
    assertThat(startOf(target, topic)).isEqualTo(end);
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compact,delete"})
  void restoredClusterKeepsExpiredRecords(String policy) {
    var settings = Map.of("cleanup.policy", policy, "retention.ms", Long.toString(RETENTION_MS));
    site.create("t", settings, leader, follower, site.node(0));
    site.produce("t", "a=0", "b=1");
    StoredPoint point = site.point();
    ScriptedCluster target = laterCluster();

    target.restore(point, RestoreOptions.CLUSTER);

    assertThat(target.image().backup().restore().orElseThrow().notices())
        .noneMatch(it -> it.contains("Retention"));
    assertKeptForOneRetention(target, "t", 2);
  }

  @Test
  void copyInTheSameClusterKeepsWhatTheOriginalHasLost() {
    site.create("t", Map.of("retention.ms", Long.toString(RETENTION_MS)), leader);
    site.produce("t", "a=0", "b=1");
    StoredPoint point = site.point();
    site.await("retention", () -> startOf(site, "t") == 2);

    site.restore(point, RestoreOptions.of(List.of("t")).as("back"));

    assertKeptForOneRetention(site, "back", 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sizeLimitAppliesOnceThePartitionGrows(boolean isTiered) {
    createThreeChunks();
    var settings =
        Map.of("retention.bytes", "1", "remote.storage.enable", String.valueOf(isTiered));
    StoredPoint point = site.point();
    ScriptedCluster target = laterCluster();
    target.restore(
        point,
        new RestoreOptions(
            Optional.empty(),
            Optional.empty(),
            settings,
            false,
            List.of(),
            List.of(),
            Optional.empty(),
            false));
    target.awaitRestore();

    target.point();
    target.cluster.runForMs(2_500);
    assertThat(startOf(target, "t")).isZero();

    target.produce("t", "k=5", "k=6");
    target.point();
    target.cluster.runForMs(2_500);
    assertThat(startOf(target, "t")).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void recordsDoNotAgeWhileTheirTopicIsDeleted(int deletions) {
    site.create("t", Map.of("retention.ms", Long.toString(RETENTION_MS)), leader, follower);
    site.produce("t", "a=0", "b=1");
    site.cluster.runForMs(RETENTION_MS / 2);

    for (int i = 0; i < deletions; i++) {
      deleteFor(2 * RETENTION_MS);
    }
    long restoredMs = site.wallMs();
    site.restartWith(BackupKeys.INTERVAL_MS, 1_000, site.cluster.voters());
    site.cluster.runForMs(restoredMs + RETENTION_MS / 2 - 1_000 - site.wallMs());
    assertThat(startOf(site, "t")).isZero();

    site.cluster.runForMs(2_000);
    assertThat(startOf(site, "t")).isEqualTo(2);
  }

  @Test
  void pauseThatHasRunOutIsNotAddedToALaterOne() {
    site.create("t", Map.of("retention.ms", Long.toString(RETENTION_MS)), leader);
    deleteFor(2 * RETENTION_MS);
    site.cluster.runForMs(RETENTION_MS / 2);
    site.produce("t", "a=0");
    site.cluster.runForMs(RETENTION_MS / 2 + 1_000);

    deleteFor(1_000);

    site.cluster.runForMs(RETENTION_MS / 2);
    assertThat(startOf(site, "t")).isEqualTo(1);
  }

  private void deleteFor(long durationMs) {
    TopicId id = site.partition("t").topic();
    site.admin.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(id))));
    site.cluster.runForMs(durationMs);
    long deletedMs = site.image().deletedTopic(id).orElseThrow().deletedMs().orElseThrow();
    site.admin.execute(new Command.RestoreTopic(new Command.Deletion(id, deletedMs), "t"));
  }

  @Test
  void tieredHistoryIsKept() {
    createThreeChunks();
    var retention = Map.of("retention.ms", Long.toString(RETENTION_MS));
    StoredPoint point = site.point();
    ScriptedCluster target = laterCluster();

    target.restore(
        point,
        new RestoreOptions(
            Optional.empty(),
            Optional.empty(),
            retention,
            false,
            List.of(),
            List.of(),
            Optional.empty(),
            false));

    assertKeptForOneRetention(target, "t", 5);
  }
}

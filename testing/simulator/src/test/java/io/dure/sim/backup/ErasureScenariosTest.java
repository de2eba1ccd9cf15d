package io.dure.sim.backup;

import static io.dure.sim.backup.ScriptedCluster.RETENTION_MS;
import static io.dure.sim.backup.ScriptedCluster.valuesIn;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.model.ChunkSeries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that compaction has removed, and topics that are deleted. */
@Tag("slow")
class ErasureScenariosTest {
  private static final String SECRET = "personal-data";

  private static boolean hasSecret(ScriptedCluster site) {
    return site.store.objects().objects.values().stream()
        .anyMatch(it -> new String(it, ISO_8859_1).contains(SECRET));
  }

  /** Leaves a series that has the secret and its tombstone, and a log that has only the latter. */
  private static void uploadAndCompact(ScriptedCluster site, String policy) {
    site.create("t", site.cluster.voters().toArray(NodeId[]::new));
    site.produce("t", "user=" + SECRET, "user", "a=1", "b=2", "c=3");
    site.point();
    site.configure("t", "min.cleanable.dirty.ratio", "0.01");
    site.configure("t", "cleanup.policy", policy);
    site.cluster.runForMs(500);
    assertThat(hasSecret(site)).isTrue();
  }

  private static void takePointsFor(ScriptedCluster site, long durationMs, Runnable between) {
    for (long endMs = site.wallMs() + durationMs; site.wallMs() < endMs; ) {
      between.run();
      site.cluster.runForMs(RETENTION_MS / 20);
      site.point();
    }
  }

  private static ChunkSeries seriesOf(StoredPoint point) {
    return point.range("t", 0).last().orElseThrow().series();
  }

  @ParameterizedTest
  @ValueSource(strings = {"compact", "compact,delete"})
  void removedValueOfAnIdlePartitionLeavesTheStore(String policy) {
    ScriptedCluster site = ScriptedCluster.of(1);
    uploadAndCompact(site, policy);

    takePointsFor(site, 2 * RETENTION_MS, () -> {});

    assertThat(hasSecret(site)).isFalse();
    assertThat(site.point().records("t", 0).state(Long.MAX_VALUE))
        .isEqualTo(Map.of("a", "1", "b", "2", "c", "3"));
  }

  @Test
  void removedValueOfABusyPartitionLeavesTheStore() {
    ScriptedCluster site = ScriptedCluster.of(1);
    uploadAndCompact(site, "compact");

    takePointsFor(site, 2 * RETENTION_MS, () -> site.produce("t", site.wallMs() + "=new"));

    assertThat(hasSecret(site)).isFalse();
  }

  @Test
  void removedValueLeavesTheStoreAfterCompactionIsDisabled() {
    ScriptedCluster site = ScriptedCluster.of(1);
    uploadAndCompact(site, "compact");
    site.configure("t", "cleanup.policy", "delete");

    takePointsFor(site, 2 * RETENTION_MS, () -> {});

    assertThat(hasSecret(site)).isFalse();
  }

  @Test
  void restartsAndLeaderChangesDoNotPostponeTheErasure() {
    ScriptedCluster site = ScriptedCluster.of(3);
    uploadAndCompact(site, "compact");
    List<NodeId> replicas = new ArrayList<>(site.cluster.voters());

    takePointsFor(
        site,
        2 * RETENTION_MS,
        () -> {
          Collections.rotate(replicas, 1);
          site.electFirstOf("t", replicas.toArray(NodeId[]::new));
          site.cluster.stop(replicas.getLast());
          site.cluster.start(replicas.getLast());
          site.admin.awaitServing();
        });

    assertThat(hasSecret(site)).isFalse();
  }

  @Test
  void partitionIsUploadedAgainOnlyOnceAfterARemoval() {
    ScriptedCluster site = ScriptedCluster.of(1);
    uploadAndCompact(site, "compact");
    takePointsFor(site, RETENTION_MS / 2, () -> {});
    ChunkSeries series = seriesOf(site.point());

    takePointsFor(site, RETENTION_MS, () -> site.produce("t", site.wallMs() + "=new"));
    site.cluster.stop(site.node(0));
    site.start();
    takePointsFor(site, RETENTION_MS, () -> {});

    assertThat(seriesOf(site.point())).isEqualTo(series);
  }

  @Test
  void partitionWithUniqueKeysIsNeverUploadedAgain() {
    ScriptedCluster site = ScriptedCluster.of(1);
    site.create("t", BackupProfile.compacted(), site.node(0));
    site.produce("t", "a=1", "b=2", "c=3");
    ChunkSeries series = seriesOf(site.point());

    takePointsFor(site, RETENTION_MS, () -> site.produce("t", site.wallMs() + "=new"));

    assertThat(seriesOf(site.point())).isEqualTo(series);
  }

  @Test
  void deletedTopicWithoutALeaderStopsNoPointAndKeepsItsSeries() {
    ScriptedCluster site = ScriptedCluster.of(3);
    NodeId replica = site.node(1);
    site.create("t", replica);
    site.produce("t", "k=1");
    ChunkSeries series = seriesOf(site.point());
    site.produce("t", "k=2");
    TopicId id = site.partition("t").topic();
    site.admin.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(id))));
    site.cluster.stop(replica);

    takePointsFor(site, 2 * RETENTION_MS, () -> {});
    site.cluster.start(replica);
    long deletedMs = site.image().deletedTopic(id).orElseThrow().deletedMs().orElseThrow();
    site.admin.execute(new Command.RestoreTopic(new Command.Deletion(id, deletedMs), "t"));
    StoredPoint point = site.point();

    assertThat(valuesIn(point, "t")).containsExactly("1", "2");
    assertThat(seriesOf(point)).isEqualTo(series);
  }
}

package io.dure.sim.backup;

import static io.dure.sim.backup.ScriptedCluster.valuesIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.format.Keys;
import io.dure.backup.store.BucketReader;
import io.dure.base.NodeId;
import io.dure.config.BackupKeys;
import io.dure.rpc.BackupRequest;
import io.dure.sim.store.FaultyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups that are moved, copied or protected from deletion. */
@Tag("slow")
class ClaimScenariosTest {
  private static final String NEW_URL = "file:///new";

  private static ScriptedCluster withRecord(int nodes) {
    ScriptedCluster site = ScriptedCluster.of(nodes);
    site.create("t", site.cluster.voters().toArray(NodeId[]::new));
    site.produce("t", "k=1");
    site.point();
    return site;
  }

  private static void copy(ScriptedCluster site, Predicate<String> which) {
    Map<String, byte[]> objects = site.store.objects().objects;
    new TreeMap<>(objects)
        .forEach((url, bytes) -> {
          if (which.test(url)) {
            objects.put(url.replace(BackupProfile.URL, NEW_URL), bytes);
          }
        });
  }

  private static StoredPoint pointAtNewUrl(ScriptedCluster site) {
    String url = site.url().replace(BackupProfile.URL, NEW_URL);
    BucketReader bucket = site.store.objects().open(url);
    long requestedMs = site.requestPoint();
    site.await("a point", () -> Keys.points(bucket).stream().anyMatch(ms -> ms >= requestedMs));
    return StoredPoint.read(site.store.objects(), url, Keys.points(bucket).getLast());
  }

  @Test
  void brokerThatRestartsWithAnotherUrlDuringAPointUploadsNothing() {
    ScriptedCluster site = ScriptedCluster.of(3);
    NodeId leader = site.node(1);
    site.create("t", leader);
    site.produce("t", "k=1");
    site.pause((node, it) -> !node.equals(leader) && it instanceof BackupRequest.Authorize);
    long requestedMs = site.requestPoint();
    site.awaitPause();

    site.restartWith(BackupKeys.URL, NEW_URL, List.of(leader));
    site.admin.awaitLeader(site.partition("t"));
    site.resume();
    site.cluster.runForMs(2_000);

    assertThat(site.store.objects().objects.keySet()).noneMatch(it -> it.startsWith(NEW_URL));
    assertThat(site.hasPoint(requestedMs)).isFalse();
  }

  @Test
  void pointsAreStoredWhileTheStoreRejectsDeletions() {
    ScriptedCluster site = withRecord(1);
    site.store.postpone(it -> !it.isPut());
    site.produce("t", "k=2");

    site.point();

    assertThat(valuesIn(site.point(), "t")).containsExactly("1", "2");
  }

  @Test
  void movedBackupKeepsItsSeries() {
    ScriptedCluster site = withRecord(1);
    StoredPoint before = site.point();
    copy(site, _ -> true);
    site.store.objects().objects.keySet().removeIf(it -> it.startsWith(BackupProfile.URL));

    site.restartWith(BackupKeys.URL, NEW_URL, site.cluster.voters());

    assertThat(pointAtNewUrl(site).range("t", 0)).isEqualTo(before.range("t", 0));
  }

  /** The copy has a point without its chunk, as when the point was stored during the copying. */
  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void incompleteCopyOfARunningBackupIsContinuedWithNewSeries(int laterPoints) {
    ScriptedCluster site = withRecord(1);
    copy(site, it -> !it.contains(Keys.LOGS));
    for (int i = 0; i < laterPoints; i++) {
      site.point();
    }

    site.restartWith(BackupKeys.URL, NEW_URL, site.cluster.voters());

    assertThat(valuesIn(pointAtNewUrl(site), "t")).containsExactly("1");
  }

  @Test
  void oldCopyIsContinuedAfterARollingRestart() {
    ScriptedCluster site = withRecord(3);
    copy(site, _ -> true);
    site.produce("t", "k=2");

    for (int i = 0; i < 20; i++) {
      site.point();
    }
    for (NodeId node : site.cluster.voters()) {
      site.restartWith(BackupKeys.URL, NEW_URL, List.of(node));
      site.cluster.runForMs(2_000);
    }

    assertThat(valuesIn(pointAtNewUrl(site), "t")).containsExactly("1", "2");
  }

  /** The copy of the cluster has taken more points than the original, at another location. */
  @Test
  void copyOfTheClusterDoesNotTakeTheOriginalsClaimForAnOldOneOfItsOwn() {
    ScriptedCluster original = withRecord(1);
    NodeId node = original.node(0);
    var copy = new ScriptedCluster(2, 1, new MemoryBuckets());
    original.cluster.stop(node);
    copy.cluster.attach(node, original.cluster.disk(node).fork(copy.cluster.rng()));
    original.cluster.start(node);
    original.admin.awaitServing();
    original.point();
    copy.cluster.runForMs(original.cluster.scheduler().nowMs());
    copy.cluster.startAll();
    copy.admin.awaitServing();
    copy.awaitPoint(copy.requestPoint(false, true));
    for (int i = 0; i < 20; i++) {
      copy.point();
    }
    copy.store.objects().objects.clear();
    copy.store.objects().objects.putAll(original.store.objects().objects);
    List<FaultyStore.Change> changes = new ArrayList<>();
    copy.store.onChange(changes::add);

    copy.requestPoint();
    copy.cluster.runForMs(3_000);

    assertThat(changes).isEmpty();
  }
}

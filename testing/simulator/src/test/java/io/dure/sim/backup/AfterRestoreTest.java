package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.store.Workers.Lane;
import io.dure.model.BackupHealth;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.sim.broker.RecordLog;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A second cluster needs the backup that it was restored from until its own has everything. */
class AfterRestoreTest extends SweepScenario {
  private final ScriptedCluster target = new ScriptedCluster(2, 1, site.store.objects()).start();

  private BackupHealth healthOfTarget() {
    return target
        .call(() -> target.brokers.call(new BackupAdminRequest.DescribeBackup()))
        .health()
        .orElseThrow();
  }

  /**
   * Deletes the source's backup as soon as the status allows that, and returns the newest point.
   */
  private StoredPoint giveUpSource() {
    target.await(
        "the source is no longer listed", () -> healthOfTarget().otherLocations().isEmpty());
    objects().keySet().removeIf(it -> it.startsWith(site.url()));
    return target.read(target.points().getLast());
  }

  private List<String> remoteValuesIn(StoredPoint point) {
    return Need.ofSpans(point).stream()
        .flatMap(it -> it.read(site.store.objects()::open).stream())
        .map(it -> RecordLog.text(it.value()))
        .toList();
  }

  @Test
  void sourceIsListedUntilAPointHasTheUntieredTopics() {
    site.create("t", leader);
    site.produce("t", "k=0");
    target.store.block(Lane.UPLOAD::equals);
    target.restore(site.point(), RestoreOptions.CLUSTER);
    target.awaitRestore();
    target.cluster.runForMs(1_000);
    assertThat(healthOfTarget().otherLocations())
        .containsExactly(new BackupHealth.Location(site.url(), 1, 0));

    target.store.block(_ -> false);

    assertThat(ScriptedCluster.valuesIn(giveUpSource(), "t")).containsExactly("0");
  }

  @Test
  void sourceIsListedUntilAPointHasBothTiers() {
    createOffloaded();
    target.restore(site.point(), RestoreOptions.CLUSTER);
    target.awaitRestore();

    StoredPoint point = giveUpSource();

    assertThat(remoteValuesIn(point)).containsExactly("0", "1", "2");
    assertThat(ScriptedCluster.valuesIn(point, "t")).containsExactly("3");
  }

  @Test
  @Tag("slow")
  void borrowedRecordsAreCopiedFromTheChunkIntoWhichTheSourceHasMergedThem() {
    createThreeChunks();
    target.restore(site.point(), RestoreOptions.CLUSTER);
    target.awaitRestore();
    assertThat(target.image().backup().remoteOf(target.partition("t")).spans())
        .noneMatch(it -> it.isCompleteAt(target.url()));

    site.electFirstOf("t", follower, leader, site.node(0));
    for (int i = 5; i < 22; i++) {
      site.produce("t", "k=" + i);
      site.point();
    }
    offload(21);
    expirePoints();
    assertThat(chunksOf("t")).allMatch(it -> it.end() > 5);

    assertThat(remoteValuesIn(giveUpSource())).containsExactly("0", "1", "2", "3");
  }
}

package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.core.Gap;
import io.dure.backup.format.Keys;
import io.dure.broker.request.InternalTopics;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.LogRecord;
import io.dure.model.BackupStatus;
import io.dure.model.Chunk;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupAdminRequest.AcceptRestoreGaps;
import io.dure.rpc.BackupAdminRequest.FindRestoreGaps;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.RecordLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Restores of points whose objects are missing or damaged. */
class RestoreGapsTest {
  private final ScriptedCluster source = ScriptedCluster.of(1);
  private final ScriptedCluster target = new ScriptedCluster(2, 1, source.store.objects());
  private final Map<String, byte[]> objects = source.store.objects().objects;

  RestoreGapsTest() {
    source.create("t", source.node(0));
  }

  /** Writes records, and stores all new ones as one chunk. */
  private Chunk chunk(String... records) {
    source.produce("t", records);
    return source.point().range("t", 0).last().orElseThrow();
  }

  private String urlOf(String topic, Chunk chunk) {
    return source.url() + "/" + Keys.ofChunk(source.partition(topic), chunk);
  }

  private void lose(Chunk chunk) {
    assertThat(objects.remove(urlOf("t", chunk))).isNotNull();
  }

  private void corrupt(Chunk chunk) {
    objects.get(urlOf("t", chunk))[BatchFormat.HEADER_BYTES + 2] ^= 1;
  }

  /** Returns the newest point, and starts the target. The source stands still from then on. */
  private StoredPoint lastPoint() {
    target.start();
    return source.read(source.points().getLast());
  }

  private FindRestoreGaps.Response find(StoredPoint point) {
    var request =
        new FindRestoreGaps(
            point.ref(), RestoreOptions.CLUSTER, FindRestoreGaps.Position.START, false);
    FindRestoreGaps.Response response = target.call(() -> target.brokers.call(request));
    assertThat(response.isComplete()).isTrue();
    return response;
  }

  private static List<RestoreGap> gapsOf(List<RestoreGap.Found> found) {
    return found.stream().map(RestoreGap.Found::gap).toList();
  }

  private BackupStatus.Restore status() {
    return target
        .call(() -> target.brokers.call(new BackupAdminRequest.DescribeBackup()))
        .restore()
        .orElseThrow();
  }

  private void accept(List<RestoreGap> gaps) {
    var request = new AcceptRestoreGaps(status().id(), gaps);
    target.call(() -> target.brokers.call(request));
  }

  private void restoreWithGaps(StoredPoint point) {
    List<RestoreGap> gaps = gapsOf(find(point).gaps());
    target.restore(point, RestoreOptions.CLUSTER);
    accept(gaps);
    target.awaitRestore();
  }

  private List<String> restoredValues() {
    StoredPoint own = target.point();
    RecordLog log = own.records("t", 0);
    assertThat(log.lastStable()).isEqualTo(log.end());
    return ScriptedCluster.valuesIn(own, "t");
  }

  private Client.Producer producer(String id) {
    if (source.image().topic(InternalTopics.TRANSACTIONS).isEmpty()) {
      source.create(InternalTopics.TRANSACTIONS, source.node(0));
    }
    return source.call(() -> source.client.init(id));
  }

  private void write(Client.Producer producer, String record) {
    source.produce(Optional.of(producer), "t", record);
  }

  private Client.Producer end(Client.Producer producer, boolean commit) {
    Client.Producer next = source.call(() -> source.client.end(producer, commit));
    source.cluster.runForMs(50);
    return next;
  }

  @Test
  void missingObjectsAreListedAndOmittedWithoutMovingOtherOffsets() {
    Chunk first = chunk("k=0");
    chunk("k=1");
    Chunk middle = chunk("k=2", "k=3");
    chunk("k=4");
    Chunk last = chunk("k=5");
    List.of(first, middle, last).forEach(this::lose);
    StoredPoint point = lastPoint();

    restoreWithGaps(point);

    assertThat(status().gaps())
        .containsExactly(
            new RestoreGap("t", 0, 0, 1),
            new RestoreGap("t", 0, 2, 4),
            new RestoreGap("t", 0, 5, 6));
    assertThat(target.point().records("t", 0).visible(0, 6))
        .map(LogRecord::offset)
        .containsExactly(1L, 4L);
    assertThat(target.point().range("t", 0).end()).isEqualTo(6);
  }

  @Test
  void damageThatOnlyReadingRevealsStopsTheRestoreUntilItIsAccepted() {
    chunk("k=0");
    Chunk damaged = chunk("k=1");
    chunk("k=2");
    corrupt(damaged);
    StoredPoint point = lastPoint();
    assertThat(find(point).gaps()).isEmpty();

    target.restore(point, RestoreOptions.CLUSTER);
    target.cluster.runForMs(1_000);

    BackupStatus.Restore stopped = status();
    assertThat(stopped.phase()).isEqualTo(BackupStatus.Phase.RUNNING);
    assertThat(stopped.problem().orElseThrow().text())
        .contains("t-0, offsets 1 to 1", "--accept-gaps", urlOf("t", damaged));
    accept(gapsOf(stopped.unacceptedGaps()));
    target.cluster.runForMs(20);
    assertThat(status().problem()).isEmpty();
    target.awaitRestore();
    assertThat(restoredValues()).containsExactly("0", "2");
  }

  @Test
  void markerCountsOnlyWhileItsOffsetsCannotBeRead() {
    Chunk repaired = chunk("k=0");
    Chunk damaged = chunk("k=1");
    chunk("k=2");
    corrupt(damaged);
    for (Chunk it : List.of(repaired, damaged)) {
      var gap = new Gap(source.partition("t"), it.series(), it.from(), it.end());
      objects.put(source.url() + "/" + Keys.ofDamage(new Keys.DamageKey(gap, false)), new byte[0]);
    }

    assertThat(gapsOf(find(lastPoint()).gaps())).containsExactly(new RestoreGap("t", 0, 1, 2));
  }

  @Test
  void objectThatIsPutBackNeedsNoAcceptance() {
    Chunk lost = chunk("k=0");
    chunk("k=1");
    byte[] bytes = objects.remove(urlOf("t", lost));
    target.restore(lastPoint(), RestoreOptions.CLUSTER);
    target.await("the gap", () -> !status().unacceptedGaps().isEmpty());

    objects.put(urlOf("t", lost), bytes);

    target.awaitRestore();
    assertThat(restoredValues()).containsExactly("0", "1");
  }

  @Test
  void laterMarkerDoesNotCommitATransactionWhoseAbortIsLost() {
    Client.Producer producer = producer("a");
    write(producer, "k=aborted");
    chunk("k=plain");
    producer = end(producer, false);
    Chunk lost = chunk();
    write(producer, "k=committed");
    end(producer, true);
    chunk();
    lose(lost);

    restoreWithGaps(lastPoint());

    assertThat(restoredValues()).containsExactly("plain", "committed");
  }

  @Test
  void gapWithFewerOffsetsThanOpenTransactionsCommitsNoneOfThem() {
    Client.Producer first = producer("a");
    Client.Producer second = producer("b");
    write(first, "k=open");
    write(second, "k=aborted");
    chunk();
    second = end(second, false);
    Chunk lost = chunk();
    write(second, "k=sacrificed");
    second = end(second, true);
    write(second, "k=committed");
    end(second, true);
    chunk();
    lose(lost);

    restoreWithGaps(lastPoint());

    assertThat(restoredValues()).containsExactly("committed");
  }

  @Test
  void gapInACompactedTopicIsAnnounced() {
    source.configure("t", "cleanup.policy", "compact");
    lose(chunk("k=0"));

    restoreWithGaps(lastPoint());

    assertThat(status().notices()).anyMatch(it -> it.contains("older values"));
  }

  @Test
  void gapInTheOffsetsOfGroupsCostsOnlyItsCommits() {
    source.create(InternalTopics.OFFSETS, source.node(0));
    source.produce("t", "k=0", "k=1", "k=2");
    source.call(() -> source.client.commitOffset("early", "t", 0, 1));
    source.point();
    source.call(() -> source.client.commitOffset("early", "t", 0, 2));
    Chunk lost = source.point().range(InternalTopics.OFFSETS, 0).last().orElseThrow();
    source.call(() -> source.client.commitOffset("late", "t", 0, 3));
    source.point();
    objects.remove(urlOf(InternalTopics.OFFSETS, lost));
    StoredPoint point = lastPoint();
    FindRestoreGaps.Response found = find(point);
    assertThat(found.notices()).singleElement().asString().contains("older offsets");

    target.restore(point, RestoreOptions.CLUSTER);
    target.cluster.runForMs(1_000);
    assertThat(status().unacceptedGaps())
        .map(RestoreGap.Found::gap)
        .isEqualTo(gapsOf(found.gaps()));
    accept(gapsOf(found.gaps()));
    target.awaitRestore();

    assertThat(target.call(() -> target.client.fetchOffset("early", "t", 0))).isEqualTo(1);
    assertThat(target.call(() -> target.client.fetchOffset("late", "t", 0))).isEqualTo(3);
  }
}

package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.backup.store.Content;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.Modified;
import io.dure.controller.api.Command;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.RestoreOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The expiry of a backup that also has another URL, or whose points are from another history. */
class MovedBackupTest extends SweepScenario {
  private static final String OLD_URL = "file:///old";
  private static final RestoreOptions AS_COPY =
      RestoreOptions.of(List.of("t")).as("copy").withoutGroups();

  /** Leaves the spans as a change of {@code backup.url} does. */
  private void moveSpans() {
    var spans =
        range().spans().stream()
            .map(it -> Modified.of(it).with(RemoteRange.Span::url, OLD_URL).get())
            .toList();
    set(new RemoteRange(0, spans, range().epochs()));
  }

  private void set(RemoteRange range) {
    var next = new RemoteRange(range().version() + 1, range.spans(), range.epochs());
    request(next, site.image().partition(id()).orElseThrow().epoch(), Optional.empty());
    assertThat(range()).isEqualTo(next);
  }

  /** Makes the old URL show what the backup has now, as a symbolic link would. */
  private void copyToOldUrl() {
    Map<String, byte[]> objects = site.store.objects().objects;
    Map.copyOf(objects)
        .forEach((url, bytes) -> objects.put(url.replace(site.url(), OLD_URL), bytes));
  }

  private List<Long> chunkEnds() {
    return site.store.objects().open(site.url()).listAll(Keys.LOGS).stream()
        .map(it -> Keys.chunk(it.key()).orElseThrow().chunk().end())
        .sorted()
        .toList();
  }

  @Test
  void chunksOfSpansWithAnotherUrlOutliveThePoints() {
    createThreeChunks();
    moveSpans();
    site.produce("t", "k=5");
    offload(5);

    expirePoints();

    copyToOldUrl();
    assertThat(chunkEnds()).containsExactly(2L, 4L, 5L, 6L);
    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4", "5");
  }

  @Test
  void deletedTopicKeepsTheChunksOfSpansWithAnotherUrl() {
    createThreeChunks();
    moveSpans();
    site.admin.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ByName("t"))));

    expirePoints();

    assertThat(chunkEnds()).containsExactly(2L, 4L, 5L);
  }

  @Test
  void deletedRecordsOfSpansWithAnotherUrlLeaveWithTheLastPointThatHasThem() {
    createThreeChunks();
    moveSpans();
    expirePoints();
    site.cluster.runForMs(ScriptedCluster.RETENTION_MS / 2);
    StoredPoint last = site.point();
    site.deleteRecords("t", 2);
    site.cluster.runForMs(ScriptedCluster.RETENTION_MS / 2 + 100);
    site.point();

    assertThat(site.points()).hasSize(2).contains(last.point().timeMs());
    assertThat(chunkEnds()).containsExactly(2L, 4L, 5L);
    expirePoints();
    assertThat(chunkEnds()).containsExactly(4L, 5L);
  }

  /** A cluster whose data directories were rolled back has such spans. */
  @Test
  void spansThatNoExpiredPointHasKeepTheirChunks() {
    createThreeChunks();
    RemoteRange earlier = range();
    site.deleteRecords("t", 2);
    site.cluster.runForMs(ScriptedCluster.RETENTION_MS / 2);
    site.point();
    site.cluster.runForMs(ScriptedCluster.RETENTION_MS / 2);
    site.point();
    set(earlier);

    site.cluster.runForMs(ScriptedCluster.RETENTION_MS / 2 + 100);
    site.point();

    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4");
  }

  /** The same, if the topic was purged in the abandoned history. */
  @Test
  void markerOfAPurgeDeletesNoChunkOfASpan() {
    createThreeChunks();
    site.store.objects().open(site.url()).put(Keys.ofPurged(id().topic()), Content.EMPTY);

    expirePoints();

    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4");
  }

  @Test
  void pointDoesNotExpireWhileARestoreReadsItByAnotherUrl() {
    createThreeChunks();
    StoredPoint point = site.point();
    copyToOldUrl();
    site.store.block(Lane.READ::equals);
    site.restore(new StoredPoint(point.objects(), OLD_URL, point.point()), AS_COPY);

    expirePoints();

    assertThat(point.exists()).isTrue();
  }
}

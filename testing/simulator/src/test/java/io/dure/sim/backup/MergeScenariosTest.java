package io.dure.sim.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.core.MergeRules;
import io.dure.config.BackupKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The objects of a quiet partition follow its data, and deleted records leave them. */
class MergeScenariosTest extends SweepScenario {
  private static final List<String> VALUES =
      IntStream.range(0, MergeRules.MIN_CHUNKS).mapToObj(Integer::toString).toList();

  /** Returns the point of each record, none of which expires. */
  private List<StoredPoint> writeOnePointEach() {
    site.restartWith(BackupKeys.RETENTION_MS, 60_000, site.cluster.voters());
    site.create("quiet", leader);
    List<StoredPoint> points = new ArrayList<>();
    for (String value : VALUES) {
      site.produce("quiet", "k=" + value);
      points.add(site.point());
    }
    site.await("the merged chunk", () -> offsetsOf("quiet").contains("0-16"));
    return points;
  }

  private void expire() {
    site.restartWith(BackupKeys.RETENTION_MS, 60_001, site.cluster.voters());
    site.cluster.runForMs(61_000);
    site.point();
  }

  @Test
  void smallChunksStayUntilNoPointNeedsThem() {
    List<StoredPoint> points = writeOnePointEach();
    assertThat(chunksOf("quiet")).hasSize(17);
    assertThat(ScriptedCluster.valuesIn(points.get(2), "quiet")).containsExactly("0", "1", "2");

    expire();

    site.await("the deletions", () -> offsetsOf("quiet").equals(List.of("0-16")));
    assertThat(ScriptedCluster.valuesIn(site.point(), "quiet")).isEqualTo(VALUES);
    site.produce("quiet", "k=16");
    assertThat(ScriptedCluster.valuesIn(site.point(), "quiet")).hasSize(17);
    assertThat(offsetsOf("quiet")).containsExactly("0-16", "16-17");
    assertThat(damage()).isEmpty();
  }

  @Test
  void damagedMergedChunkReplacesNothing() {
    writeOnePointEach();
    objects().get(urlOf("quiet", "0-16"))[30] ^= 1;

    expire();

    assertThat(chunksOf("quiet")).hasSize(17);
    expire();
    site.await("the deletions", () -> offsetsOf("quiet").equals(List.of("0-16")));
    assertThat(ScriptedCluster.valuesIn(site.point(), "quiet")).isEqualTo(VALUES);
  }

  @Test
  void lossOfAMergedChunksPartLeavesTheStatusWithThePointsThatNeedIt() {
    create("k=0");
    site.restartWith(BackupKeys.RETENTION_MS, 60_000, site.cluster.voters());
    for (int offset = 1; offset < MergeRules.MIN_CHUNKS; offset++) {
      site.point();
      site.produce("t", "k=" + offset);
    }
    offload(15);
    site.await("the merged chunk", () -> offsetsOf("t").contains("0-16"));
    objects().remove(urlOf("t", "0-1"));
    site.point();
    assertThat(damage()).containsExactly("t:0-1");

    expire();
    site.point();

    assertThat(offsetsOf("t")).as("the range ends within the merged chunk").contains("1-2");
    assertThat(damage()).isEmpty();
  }

  @Test
  void deletedRecordsLeaveAChunkThatWasUnreadableAtTheFirstAttempt() {
    create("k=secret", "k=1", "k=2", "k=3");
    offload(3);
    byte[] chunk = objects().get(urlOf("t", "0-4"));
    int position = new String(chunk, ISO_8859_1).indexOf("secret") + 40;
    chunk[position] ^= 1;
    site.deleteRecords("t", 1);
    expirePoints();
    expirePoints();
    assertThat(damage()).isNotEmpty();

    chunk[position] ^= 1;
    expirePoints();

    assertThat(objects().values()).noneMatch(it -> new String(it, ISO_8859_1).contains("secret"));
    assertThat(values("t", 1)).containsExactly("1", "2", "3");
  }

  @Test
  void deletedRecordsLeaveAChunkThatIsStillNeeded() {
    site.create("quiet", leader);
    site.produce("quiet", "k=secret", "k=1", "k=2");
    site.point();
    site.deleteRecords("quiet", 1);

    expirePoints();
    expirePoints();

    assertThat(offsetsOf("quiet")).containsExactly("1-3");
    assertThat(objects().values()).noneMatch(it -> new String(it, ISO_8859_1).contains("secret"));
    assertThat(ScriptedCluster.valuesIn(site.point(), "quiet")).containsExactly("1", "2");
  }
}

package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.core.CutRules.Compare;
import io.dure.backup.core.CutRules.Reuse;
import io.dure.backup.core.CutRules.Upload;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import io.dure.rpc.BackupRequest.Range;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CutRulesTest {
  private static final ChunkSeries SERIES = new ChunkSeries(5, 0);
  private static final ChunkSeries LATER = new ChunkSeries(9, 0);
  private static final BackupFloor FLOOR = new BackupFloor(SERIES, 2);
  private static final PartitionBackup PREVIOUS =
      new PartitionBackup(2, 10, Optional.of(new Chunk(SERIES, 0, 10, 1, 0, 100)));
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

  private ChunkSeries firstSeries = ChunkSeries.NONE;
  private boolean isDue;

  private CutRules.Decision decide(Optional<Range> range) {
    return CutRules.decide(
        new CutRules.Readings(range, Optional.of(PREVIOUS), FLOOR, firstSeries, false, isDue));
  }

  private CutRules.Decision decide(long start, long end, int epoch, boolean isCompacted) {
    return decide(Optional.of(new Range(start, end, epoch, isCompacted)));
  }

  private static RemoteRange remote(long from, long end) {
    var span = RemoteRange.Span.of("", PREVIOUS.last().orElseThrow(), from, end, 0, -1);
    return RemoteRange.NONE.plus(span, List.of());
  }

  @Test
  void rangeMayEndBeforeThePinnedLogOnlyAfterADeletion() {
    assertThat(CutRules.missesOffload(6, remote(0, 4), remote(0, 6))).isTrue();
    assertThat(CutRules.missesOffload(6, RemoteRange.NONE, remote(0, 8))).isTrue();
    assertThat(CutRules.missesOffload(6, remote(0, 6), remote(0, 8))).isFalse();
    assertThat(CutRules.missesOffload(6, remote(0, 4), remote(0, 4))).isFalse();
    assertThat(CutRules.missesOffload(6, remote(0, 4), remote(6, 8))).isFalse();
    assertThat(CutRules.missesOffload(0, RemoteRange.NONE, RemoteRange.NONE)).isFalse();
  }

  @Test
  void onlyAnUnchangedPartitionReusesItsChunk() {
    assertThat(decide(2, 10, 1, true)).isEqualTo(new Reuse(PREVIOUS));
    assertThat(decide(2, 11, 1, true)).isEqualTo(new Upload(FLOOR, false));
    assertThat(decide(2, 10, 2, true)).isEqualTo(new Upload(FLOOR, false));
    assertThat(decide(1, 10, 1, true)).isEqualTo(new Upload(FLOOR, false));
  }

  @Test
  void chunkBelowTheFirstSeriesIsNotReused() {
    firstSeries = LATER;

    assertThat(decide(2, 10, 1, false)).isEqualTo(new Upload(new BackupFloor(LATER, 0), false));
    assertThat(decide(Optional.empty()))
        .isEqualTo(new Reuse(new PartitionBackup(0, 0, Optional.empty())));
  }

  @Test
  void onlyACompactedPartitionIsCompared() {
    isDue = true;

    assertThat(decide(2, 10, 1, true)).isEqualTo(new Compare(PREVIOUS, FLOOR));
    assertThat(decide(2, 11, 1, true)).isEqualTo(new Upload(FLOOR, true));
    assertThat(decide(2, 10, 1, false)).isEqualTo(new Reuse(PREVIOUS));
  }

  @Test
  void deletedTopicKeepsItsOffsets() {
    assertThat(decide(Optional.empty())).isEqualTo(new Reuse(PREVIOUS));
  }

  @Test
  void eachPartitionIsComparedTwicePerRetentionAndFewAtOnce() {
    int[] byPoint = new int[200];
    for (int i = 0; i < 1_000; i++) {
      int comparisons = 0;
      for (int point = 0; point < byPoint.length; point++) {
        if (CutRules.isComparisonDue(
            new PartitionId(TOPIC, i), point * 50L, point * 50L + 50, 10_000)) {
          comparisons++;
          byPoint[point]++;
        }
      }
      assertThat(comparisons).isEqualTo(2);
    }
    assertThat(Arrays.stream(byPoint).max().orElseThrow()).isLessThan(15);
  }
}

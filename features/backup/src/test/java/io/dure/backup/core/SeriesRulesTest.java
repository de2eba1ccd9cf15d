package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.core.SeriesRules.Begin;
import io.dure.backup.core.SeriesRules.Continue;
import io.dure.log.format.EpochHistory;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SeriesRulesTest {
  private static final ChunkSeries SERIES = new ChunkSeries(5, 1);
  private static final Chunk TIP = new Chunk(SERIES, 8, 10, 1, 0, 100);
  private static final Begin NEXT = new Begin(new ChunkSeries(6, 2));

  private EpochHistory history = EpochHistory.EMPTY.append(1, 10).append(2, 20);
  private RemoteRange remote = RemoteRange.NONE;
  private BackupFloor floor = BackupFloor.NONE;
  private ChunkSeries highest = SERIES;
  private int epoch = 2;
  private long purgedEnd;
  private long purgedEndOfSeries;
  private long maxBytes = 1_000;

  private SeriesRules.Decision decide() {
    return SeriesRules.decide(
        new SeriesRules.Readings(
            new SeriesRules.Log(epoch, history, history.start(), purgedEnd, remote),
            Optional.of(new SeriesRules.Tip(TIP, 0, purgedEndOfSeries, 1_000)),
            highest,
            floor,
            0,
            maxBytes));
  }

  @Test
  void seriesThatMatchesTheLogContinues() {
    assertThat(decide()).isEqualTo(new Continue());
  }

  @Test
  void seriesOfARestoredSpanEnds() {
    var span =
        new RemoteRange.Span(
            "file:///own", TIP, 0, 5, 1, 0, true, List.of(), Optional.empty(), List.of());
    remote = new RemoteRange(1, List.of(span), List.of());
    assertThat(decide()).isEqualTo(NEXT);
  }

  @Test
  void seriesOfAnotherHistoryEnds() {
    history = EpochHistory.EMPTY.append(1, 9).append(2, 20);
    assertThat(decide()).isEqualTo(NEXT);
  }

  @Test
  void seriesThatLacksAPurgedTombstoneEnds() {
    purgedEnd = 11;
    assertThat(decide()).isEqualTo(NEXT);
  }

  @Test
  void leaderContinuesItsOwnSeriesOnlyUntilTheNextPurge() {
    epoch = SERIES.epoch();
    history = EpochHistory.EMPTY.append(epoch, 20);
    purgedEndOfSeries = 15;
    purgedEnd = 15;
    assertThat(decide()).isEqualTo(new Continue());

    purgedEnd = 16;
    assertThat(decide()).isEqualTo(new Begin(new ChunkSeries(6, epoch)));
  }

  @Test
  void seriesOfAnotherLeaderThatEndsBelowThePurgedEndEnds() {
    purgedEndOfSeries = 15;
    purgedEnd = 15;
    assertThat(decide()).isEqualTo(NEXT);
  }

  @Test
  void seriesThatHasOutgrownItsLogEnds() {
    maxBytes = 999;
    assertThat(decide()).isEqualTo(NEXT);
  }

  @Test
  void newSeriesIsAboveTheFloor() {
    floor = SeriesRules.after(new BackupFloor(SERIES, 0));
    assertThat(decide()).isEqualTo(new Begin(new ChunkSeries(7, 2)));
  }

  @Test
  void offloadedSeriesContinuesAlsoIfItsSpanNamesAMergedChunk() {
    history = history.startAt(10);
    assertThat(decide()).isEqualTo(NEXT);

    var merged = new Chunk(SERIES, 0, 10, 1, 0, 500);
    remote = remote.plus(RemoteRange.Span.of("file:///backup", merged, 0, 10, 500, 0), List.of());
    assertThat(decide()).isEqualTo(new Continue());
  }

  @Test
  void highestPossibleSeriesInTheStoreFailsNoAssertion() {
    maxBytes = 0;
    highest = new ChunkSeries(Long.MAX_VALUE, 0);
    assertThat(decide()).isEqualTo(new SeriesRules.Exhausted());
  }

  @Test
  void seriesWithAnotherOrAnUnknownNumberOfRecordsHasRemovedOnes() {
    assertThat(SeriesRules.hasRemovedRecords(Optional.of(5L), 4, false)).isTrue();
    assertThat(SeriesRules.hasRemovedRecords(Optional.empty(), 4, false)).isTrue();
    assertThat(SeriesRules.hasRemovedRecords(Optional.of(3L), 4, false)).isTrue();
    assertThat(SeriesRules.hasRemovedRecords(Optional.of(4L), 4, false)).isFalse();
  }

  @Test
  void equalNumbersOfTwoReplicasProveNothing() {
    assertThat(SeriesRules.hasRemovedRecords(Optional.of(4L), 4, true)).isTrue();
  }
}

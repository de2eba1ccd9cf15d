package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.EpochHistory;
import io.dure.metadata.backup.MeasuredSize;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Records leave the disks whichever series the leader uploads, once the range keeps its chunks. */
class RangeBeginningTest {
  private static final String URL = "file:///backup";
  private static final Span EMPTY = Span.of(URL, chunk(5), 60, 60, 0, -1);
  private static final Span STORED =
      Span.of(URL, chunk(5), 0, 0, 0, -1).plus(new MeasuredSize(0, 60, 1_000), 0);

  private static Chunk chunk(long series) {
    return new Chunk(new ChunkSeries(series, 0), 50, 100, 0, 0, 100);
  }

  private static RangeRules.Readings readings(RemoteRange range) {
    var local = new EpochHistory(List.of(new EpochHistory.Entry(0, 60)), 60, 100);
    return new RangeRules.Readings(Optional.of(URL), range, true, 60, 100, local);
  }

  private static RangeRules.Readings readings(Span span) {
    return readings(new RemoteRange(1, List.of(span), List.of()));
  }

  @Test
  void rangeThatKeepsTheUploadedSeriesNeedsNoFurtherSpan() {
    assertThat(RangeRules.begin(readings(STORED), chunk(5))).isEmpty();
    assertThat(RangeRules.begin(readings(STORED), chunk(6))).isEmpty();
  }

  /** The backup has moved to a copy that was made before the range's series began. */
  @Test
  void earlierSeriesIsVerifiedOnceASpanKeepsItsChunks() {
    Chunk earlier = chunk(3);
    for (Span last : List.of(EMPTY, STORED)) {
      assertThat(RangeRules.next(readings(last), Optional.of(earlier)))
          .isInstanceOf(RangeRules.Step.Wait.class);

      RemoteRange begun = RangeRules.begin(readings(last), earlier).orElseThrow();

      assertThat(begun.logStart(60)).isEqualTo(last.from());
      assertThat(begun.floor()).contains(new BackupFloor(earlier.series(), 60));
      assertThat(RangeRules.next(readings(begun), Optional.of(earlier)))
          .isInstanceOf(RangeRules.Step.Verify.class);
    }
  }
}

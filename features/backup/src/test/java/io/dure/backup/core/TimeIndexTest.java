package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.backup.MeasuredSize;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.metadata.backup.TimeSection;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimeIndexTest {
  private static final Span EMPTY =
      Span.of("", new Chunk(ChunkSeries.NONE, 0, 1, 0, 0, 1), 0, 0, 0, -1);

  private static Span append(Span span, long timestampMs, long chunks) {
    return span.plus(new MeasuredSize(span.end(), span.end() + 1, 1), timestampMs)
        .indexing(new TimeSection(span.end() + 1, timestampMs, chunks));
  }

  @Test
  void sectionsBoundTheirTimestampsAfterDeletionsAndDivisions() {
    var random = new Random(1);
    long[] timestamps = random.longs(400, -1, 1_000).toArray();
    Span span = EMPTY;
    for (long timestampMs : timestamps) {
      span = append(span, timestampMs, random.nextInt(300));
      long middle = random.nextLong(span.from(), span.end());
      span = span.within(0, middle).plus(span.within(middle, span.end()));
      span = span.within(span.from() + random.nextInt(4) / 3, span.end());

      long next = span.from();
      for (TimeSection it : span.times()) {
        assertThat(Arrays.stream(timestamps, (int) next, (int) it.end()).max().orElseThrow())
            .isLessThanOrEqualTo(it.maxTimestampMs());
        next = it.end();
      }
      assertThat(next).isEqualTo(span.end());
    }
  }

  @Test
  void indexOfTenYearsIsBoundedAndEven() {
    Span span = EMPTY;
    for (int i = 0; i < 2_000; i++) {
      span = append(span, i, 500);
    }

    assertThat(span.times()).hasSize(128).allMatch(it -> it.chunks() <= 2 * 1_000_000 / 128);
  }

  @Test
  void laterRecordsAreNotIndexedBeforeTheEarlierOnes() {
    Span both = append(append(EMPTY, 9, 1), 5, 1);

    assertThat(both.within(0, 1).withoutIndex().plus(both.within(1, 2)).times()).isEmpty();
  }
}

package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.EpochHistory;
import io.dure.metadata.backup.MeasuredSize;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A reader uses only the chunks whose epochs its span's named chunk knows. */
class RangeExtensionTest {
  private static final String URL = "file:///backup";
  private static final Span FIRST = span(0, 60, 0);
  private static final Span NEXT = span(60, 100, 1);

  private static Span span(long from, long end, int epoch) {
    var named = new Chunk(new ChunkSeries(1, 0), end - 1, end, epoch, 0, 100);
    return Span.of(URL, named, from, from, 0, -1).plus(new MeasuredSize(from, end, 1_000), 0);
  }

  private static List<Span> extended(long historyStart) {
    var range = new RemoteRange(1, List.of(FIRST), List.of(new RemoteRange.Epoch(0, 0)));
    var local = new EpochHistory(List.of(new EpochHistory.Entry(1, 60)), 60, 100);
    var readings = new RangeRules.Readings(Optional.of(URL), range, true, 60, 100, local);
    return RangeRules.extend(readings, NEXT, historyStart).spans();
  }

  @Test
  void spansAreUnitedIfTheNewChunkKnowsAllEpochs() {
    assertThat(extended(0)).containsExactly(FIRST.plus(NEXT));
  }

  @Test
  void spanWithOffsetsBelowTheNewChunksHistoryKeepsItsNamedChunk() {
    assertThat(extended(46)).containsExactly(FIRST, NEXT);
  }
}

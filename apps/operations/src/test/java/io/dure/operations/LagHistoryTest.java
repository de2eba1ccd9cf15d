package io.dure.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.LagPoint;
import io.dure.operations.LagMonitor.TopicLag;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LagHistoryTest {
  private final LagHistory history = new LagHistory();

  private void add(int sample, boolean complete) {
    history.add(
        sample * LagHistory.INTERVAL_MS, Map.of("new", List.of(new TopicLag("t", 3, 7, complete))));
  }

  @Test
  void incompleteMeasurementIsNotShownAsLowerLag() {
    add(0, true);
    add(1, false);

    assertThat(history.of("new", _ -> true)).containsExactly(new LagPoint(0, 7));
  }

  @Test
  void lagOfFewerPartitionsIsNotShownAsLowerLag() {
    history.add(0, Map.of("new", List.of(new TopicLag("t", 2, 0, true))));
    add(1, true);

    assertThat(history.of("new", _ -> true))
        .containsExactly(new LagPoint(LagHistory.INTERVAL_MS, 7));
  }

  @Test
  void fullHistoryAcceptsNewGroupOnlyAfterOldSeriesExpire() {
    List<TopicLag> many =
        IntStream.range(0, LagHistory.MAX_SERIES)
            .mapToObj(i -> new TopicLag("t" + i, 1, 1, true))
            .toList();
    history.add(0, Map.of("old", many));
    for (int sample = 1; sample < LagHistory.MAX_SAMPLES; sample++) {
      add(sample, true);
    }
    assertThat(history.of("new", _ -> true)).isEmpty();

    add(LagHistory.MAX_SAMPLES, true);

    assertThat(history.of("old", _ -> true)).isEmpty();
    assertThat(history.of("new", _ -> true)).hasSize(1);
  }
}

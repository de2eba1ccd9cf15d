package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.metadata.backup.RemoteRange.Origin;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BorrowRulesTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 1));
  private static final TopicId EARLIER = new TopicId(new UUID(2, 2));
  private static final ChunkSeries SERIES = new ChunkSeries(7, 1);

  private static Span span(String url, List<Origin> origins) {
    return new Span(
        url,
        new Chunk(SERIES, 0, 9, 1, 0, 100),
        0,
        9,
        100,
        0,
        false,
        origins,
        Optional.empty(),
        List.of());
  }

  private static Map<Integer, List<Span>> borrow(Map<Integer, List<Span>> spans) {
    return BorrowRules.of(new BorrowRules.Source("point", TOPIC, spans), "own");
  }

  @Test
  void originsAreThePointsBackupAndThenAllThatTheSpanNames() {
    Span span = span("moved", List.of(new Origin("", EARLIER, ChunkSeries.NONE)));

    Span borrowed = borrow(Map.of(0, List.of(span))).getOrDefault(0, List.of()).getFirst();

    assertThat(borrowed.url()).isEqualTo("own");
    assertThat(borrowed.origins())
        .containsExactly(
            new Origin("point", TOPIC, SERIES),
            new Origin("moved", TOPIC, SERIES),
            new Origin("point", EARLIER, ChunkSeries.NONE));
  }

  @Test
  void partitionWithTooManyOriginsIsCopied() {
    List<Origin> origins =
        IntStream.range(0, 8).mapToObj(i -> new Origin("url" + i, EARLIER, SERIES)).toList();

    assertThat(borrow(Map.of(0, List.of(span("", origins)), 1, List.of(span("", List.of())))))
        .containsOnlyKeys(1);
  }

  @Test
  void partitionsBeyondTheSizeOfABatchAreCopied() {
    List<Span> large = Collections.nCopies(1_000, span("x".repeat(1_500), List.of()));

    assertThat(borrow(Map.of(0, large, 1, large))).containsOnlyKeys(0);
  }
}

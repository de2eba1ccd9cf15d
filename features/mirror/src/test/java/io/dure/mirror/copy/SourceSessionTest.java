package io.dure.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.SourcePartition;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.junit.jupiter.api.Test;

class SourceSessionTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

  private final SourceSession session = new SourceSession();

  private void set(int index, long offset) {
    session.set(
        new SourcePartition("t", index), Optional.of(new FetchQuery.Position(TOPIC, offset, 0, 0)));
  }

  private void remove(int index) {
    session.set(new SourcePartition("t", index), Optional.empty());
  }

  /** Sends a request, and returns its epoch, its partitions and the partitions that it removes. */
  private String exchange(int sessionId) {
    FetchRequestData request = session.request(1, 1);
    session.onResponse(sessionId);
    return "%d %s %s"
        .formatted(
            request.sessionEpoch(),
            request.topics().stream()
                .flatMap(it -> it.partitions().stream())
                .map(it -> it.partition())
                .toList(),
            request.forgottenTopicsData().stream()
                .flatMap(it -> it.partitions().stream())
                .toList());
  }

  @Test
  void incrementalRequestListsOnlyChanges() {
    IntStream.range(0, 3).forEach(index -> set(index, 0));
    assertThat(exchange(9)).isEqualTo("0 [0, 1, 2] []");

    set(0, 0);
    set(1, 5);
    remove(2);
    assertThat(exchange(9)).isEqualTo("1 [1] [2]");
    assertThat(exchange(9)).isEqualTo("2 [] []");
  }

  @Test
  void requestCarriesTheEpochOfTheLastBatch() {
    session.set(new SourcePartition("t", 0), Optional.of(new FetchQuery.Position(TOPIC, 9, 3, 4)));

    var partition = session.request(1, 1).topics().getFirst().partitions().getFirst();

    assertThat(partition.lastFetchedEpoch()).isEqualTo(3);
    assertThat(partition.currentLeaderEpoch()).isEqualTo(4);
  }

  @Test
  void partitionThatHasAdvancedIsListedLastWithoutASession() {
    IntStream.range(0, 3).forEach(index -> set(index, 0));
    exchange(0);
    set(0, 5);

    assertThat(exchange(0)).isEqualTo("0 [1, 2, 0] []");
  }

  @Test
  void partitionThatReturnsBeforeItWasForgottenRestartsTheSession() {
    set(0, 0);
    exchange(9);
    remove(0);
    set(0, 0);

    assertThat(exchange(10)).isEqualTo("0 [0] []");
  }

  @Test
  void topicWithoutIdRestartsTheSessionByName() {
    set(0, 0);
    exchange(9);
    session.set(
        new SourcePartition("old", 4), Optional.of(new FetchQuery.Position(TopicId.ZERO, 0, 0, 0)));

    assertThat(session.maxVersion()).isEqualTo(12);
    assertThat(exchange(10)).isEqualTo("0 [0, 4] []");
  }
}

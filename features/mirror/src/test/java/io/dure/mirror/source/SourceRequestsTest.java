package io.dure.mirror.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.StepException;
import io.dure.runtime.loop.Async;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SourceRequestsTest {
  private record Request(
      List<Integer> batch, Consumer<Integer> done, Consumer<StepException> failed) {}

  private final ArrayDeque<Request> pending = new ArrayDeque<>();
  private final Map<Integer, String> failures = new TreeMap<>();
  private boolean isComplete;

  private void send(int items, int batchSize) {
    SourceRequests.inBatches(
            IntStream.range(0, items).boxed().toList(), batchSize, this::request, failures::put)
        .whenDone(_ -> isComplete = true);
  }

  private Async<Integer> request(List<Integer> batch) {
    return (done, failed) -> pending.add(new Request(batch, done, failed));
  }

  @Test
  void firstBatchIsSentAloneAndDeterminesTheSizeOfTheOthers() {
    send(100, 10);
    assertThat(pending).hasSize(1);

    pending.remove().done().accept(1);

    assertThat(pending).hasSize(8).allSatisfy(it -> assertThat(it.batch()).hasSize(1));
  }

  @Test
  void everyItemIsCoveredOnceIfLaterResponsesCoverLess() {
    send(100, 10);
    pending.remove().done().accept(10);
    List<Integer> covered = new ArrayList<>();

    while (!pending.isEmpty()) {
      assertThat(pending).hasSizeLessThanOrEqualTo(8);
      Request request = pending.remove();
      covered.add(request.batch().getFirst());
      request.done().accept(1);
    }

    assertThat(covered)
        .containsExactlyInAnyOrderElementsOf(IntStream.range(10, 100).boxed().toList());
    assertThat(isComplete).isTrue();
  }

  @Test
  void unsentItemsFailWithTheFirstReasonAndSentOnesAreAwaited() {
    send(20_000, 1);
    pending.remove().done().accept(1);

    pending.remove().failed().accept(new StepException("lost"));

    assertThat(pending).hasSize(7);
    assertThat(failures.size()).isEqualTo(20_000 - 8);
    assertThat(failures.get(19_999)).isEqualTo("lost");
    assertThat(isComplete).isFalse();
    pending.forEach(it -> it.done().accept(1));
    assertThat(isComplete).isTrue();
  }
}

package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.backup.store.BackupException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AsyncTest {
  private final List<Object> events = new ArrayList<>();
  private final List<Started> started = new ArrayList<>();

  private record Started(Consumer<Integer> done, Consumer<BackupException> failed) {}

  private Async<Integer> pending() {
    return (done, failed) -> started.add(new Started(done, failed));
  }

  private static Async<Integer> failing(String message) {
    return Async.defer(() -> {
      throw BackupException.retriable(message);
    });
  }

  private void run(Async<?> step) {
    step.run(events::add, e -> events.add(e.text()));
  }

  @Test
  void failureSkipsLaterStepsButNotTheCleanup() {
    run(failing("lost").accept(events::add).always(() -> events.add("cleanup")));
    run(Async.of(1).map(it -> it + 1).always(() -> events.add("cleanup")));
    run(failing("ignored").orElse(3, e -> events.add(e.text())));

    assertThat(events).containsExactly("cleanup", "lost", "cleanup", 2, "ignored", 3);
  }

  @Test
  void failureOfALaterStepDoesNotReachAnEarlierHandler() {
    run(
        Async.of(1)
            .orElse(2, events::add)
            .always(() -> events.add("cleanup"))
            .then(_ -> failing("late")));

    assertThat(events).containsExactly("cleanup", "late");
  }

  @Test
  void otherExceptionsAreNotCaught() {
    assertThatThrownBy(() -> run(Async.of("x").map(Integer::parseInt)))
        .isInstanceOf(NumberFormatException.class);
  }

  @Test
  void eachKeepsItsLimitAndReportsTheFirstFailureAfterTheRunningSteps() {
    run(Async.each(List.of(1, 2, 3, 4, 5), 2, _ -> pending()));
    assertThat(started).hasSize(2);
    started.get(1).done().accept(0);
    assertThat(started).hasSize(3);

    started.get(2).failed().accept(BackupException.retriable("first"));
    assertThat(events).isEmpty();
    started.get(0).failed().accept(BackupException.retriable("second"));

    assertThat(started).hasSize(3);
    assertThat(events).containsExactly("first");
  }

  @Test
  void eachCompletesOnceForNoneOrManyImmediateSteps() {
    run(Async.each(List.<Integer>of(), 1, Async::of));
    run(Async.each(Collections.nCopies(100_000, 1), 1, Async::of));

    assertThat(events).containsExactly(Async.Unit.UNIT, Async.Unit.UNIT);
  }
}

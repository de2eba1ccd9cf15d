package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.StepException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AsyncTest {
  private final List<Object> events = new ArrayList<>();
  private final List<Started> started = new ArrayList<>();

  private record Started(Consumer<Integer> done, Consumer<StepException> failed) {}

  private Async<Integer> pending() {
    return (done, failed) -> started.add(new Started(done, failed));
  }

  private static Async<Integer> failing(String message) {
    return Async.defer(() -> {
      throw new StepException(message);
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

    started.get(2).failed().accept(new StepException("first"));
    assertThat(events).isEmpty();
    started.get(0).failed().accept(new StepException("second"));

    assertThat(started).hasSize(3);
    assertThat(events).containsExactly("first");
  }

  @Test
  void eachCompletesOnceForNoneOrManyImmediateSteps() {
    run(Async.each(List.<Integer>of(), 1, Async::of));
    run(Async.each(Collections.nCopies(100_000, 1), 1, Async::of));

    assertThat(events).containsExactly(Async.Unit.UNIT, Async.Unit.UNIT);
  }

  @Test
  void stepBeginsOnlyWhenItIsRunAndOnEveryRun() {
    Async<?> step = Async.all(List.of(1), _ -> pending());
    assertThat(started).isEmpty();

    run(step);
    run(step);

    assertThat(started).hasSize(2);
  }

  @Test
  void recoveryContinuesWithAnotherStep() {
    run(failing("lost").recover(e -> Async.of(e.text().length())));
    run(failing("lost").recover(_ -> failing("lost again")));

    assertThat(events).containsExactly(4, "lost again");
  }

  @Test
  void failureOfAStepThatMustNotFailIsThrown() {
    Async.of(1).whenDone(events::add);

    assertThatThrownBy(() -> failing("lost").whenDone(events::add))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("lost");
    assertThat(events).containsExactly(1);
  }

  @Test
  void immediateStepsAfterAPendingOneDoNotDeepenTheStack() {
    List<Integer> items = IntStream.range(0, 100_000).boxed().toList();
    run(Async.each(items, 1, it -> it == 0 ? pending() : Async.of(it)));
    assertThat(events).isEmpty();

    started.getFirst().done().accept(0);

    assertThat(events).containsExactly(Async.Unit.UNIT);
  }

  @Test
  void groupsKeepTheOrderOfTheItems() {
    run(Async.inGroups(List.of(1, 2, 3), 2, 1, it -> Async.of(it).accept(events::add)));

    assertThat(events).containsExactly(List.of(1, 2), List.of(3), Async.Unit.UNIT);
  }
}

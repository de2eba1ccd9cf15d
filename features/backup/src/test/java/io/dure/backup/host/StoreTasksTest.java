package io.dure.backup.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.store.Progress;
import io.dure.backup.store.Workers;
import io.dure.base.Clock;
import io.dure.broker.FakeLoop;
import io.dure.runtime.loop.Async;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StoreTasksTest implements Clock {
  private final FakeLoop loop = new FakeLoop();
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final StoreTasks tasks =
      new StoreTasks(
          (_, task) -> {
            waiting.add(task);
            return () -> waiting.remove(task);
          },
          this,
          loop);
  private final List<String> outcomes = new ArrayList<>();

  @Override
  public long nowMs() {
    return loop.nowMs();
  }

  @Override
  public long wallMs() {
    return 0;
  }

  private void submit(String name, long... requestMs) {
    Supplier<Async<String>> task =
        () -> {
          for (long ms : requestMs) {
            loop.advance(ms);
            Progress.report();
          }
          return Async.of(name);
        };
    tasks
        .run(Workers.Lane.UPLOAD, 3_000, task)
        .run(outcomes::add, _ -> outcomes.add(name + " timed out"));
  }

  private void runOnOneThread() {
    while (!waiting.isEmpty()) {
      waiting.remove().run();
      loop.turn();
    }
  }

  @Test
  void slowTaskFinishesAndSoDoesTheOneThatWaitsForIt() {
    submit("slow", 2_900, 2_900, 2_900);
    submit("next", 2_900);
    runOnOneThread();

    assertThat(outcomes).containsExactly("slow", "next");
    assertThat(loop.timers()).isZero();
  }

  @Test
  void taskThatStopsFailsOnceAndSoDoesTheOneThatWaitsForIt() {
    submit("hanging", 2_000, 3_100);
    submit("next", 1);
    runOnOneThread();

    assertThat(outcomes).containsExactly("hanging timed out", "next timed out");
  }
}

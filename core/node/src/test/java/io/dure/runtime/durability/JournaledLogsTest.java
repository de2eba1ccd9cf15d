package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JournaledLogsTest {
  private static final int CACHE_BYTES = 1 << 20;

  private final SimScheduler time = new SimScheduler();
  private final SimLoop loop = new SimLoop(time);
  private double filledFiles;
  private final JournaledLogs logs =
      new JournaledLogs(loop, (_, _, _) -> {}, time::nowMs, () -> filledFiles, () -> CACHE_BYTES);
  private final List<Integer> flushed = new ArrayList<>();
  private final ArrayDeque<Runnable> inProgress = new ArrayDeque<>();

  private DeferredFlushes.Log log(int number) {
    return done -> {
      flushed.add(number);
      inProgress.add(done);
    };
  }

  private void queue(int count) {
    IntStream.range(0, count).mapToObj(this::log).forEach(logs.queue()::add);
  }

  private void complete() {
    while (!inProgress.isEmpty()) {
      inProgress.remove().run();
    }
  }

  private void tickAndComplete() {
    logs.onTick();
    complete();
  }

  @Test
  void quietJournalFlushesOneOldLogPerTick() {
    queue(3);
    tickAndComplete();
    assertThat(flushed).isEmpty();

    time.runForMs(DeferredFlushes.MAX_AGE_MS);
    tickAndComplete();
    tickAndComplete();

    assertThat(flushed).containsExactly(0, 1);
  }

  @Test
  void logsThatBecomeOldTogetherAreFlushedOverManyTicks() {
    var paced = new DeferredFlushes(time::nowMs, 5, () -> {});
    IntStream.range(0, 1_000).mapToObj(this::log).forEach(paced::add);
    time.runForMs(DeferredFlushes.MAX_AGE_MS);
    for (int tick = 1; tick <= 200; tick++) {
      paced.onTick();
      complete();
      assertThat(flushed).hasSize(5 * tick);
    }
  }

  @Test
  void removedLogIsNotFlushed() {
    DeferredFlushes.Log removed = log(7);
    logs.queue().add(removed);
    logs.queue().remove(removed);
    queue(1);
    time.runForMs(DeferredFlushes.MAX_AGE_MS);
    tickAndComplete();
    assertThat(flushed).containsExactly(0);
  }

  @Test
  void flushesKeepStepWithTheJournal() {
    queue(1_000);
    filledFiles = JournaledLogs.FILES_PER_PASS / 8;
    tickAndComplete();
    assertThat(flushed).hasSize(125).isSorted();
  }

  @Test
  void flushesKeepStepWithTheCache() {
    queue(1_000);
    logs.onAppended(CACHE_BYTES / 4);
    tickAndComplete();
    assertThat(flushed).hasSize(250).isSorted();
  }

  @Test
  void logsWithoutFurtherAppendsAreAllFlushedWithinAPass() {
    queue(1_000);
    while (filledFiles <= JournaledLogs.FILES_PER_PASS + 0.01) {
      filledFiles += 0.01;
      tickAndComplete();
    }
    assertThat(flushed).hasSize(1_000);
  }

  @Test
  void roundWaitsUntilLateFlushesHaveCaughtUp() {
    queue(1_000);
    filledFiles = JournaledLogs.FILES_PER_PASS / 2;
    logs.onTick();
    assertThat(flushed).hasSize(DeferredFlushes.MAX_FLUSHES);

    var started = new AtomicBoolean();
    loop.execute(() -> logs.rounds().add(new WaitingLog(0, _ -> started.set(true))));
    time.runForMs(100);
    assertThat(started).isFalse();

    loop.execute(this::complete);
    time.runForMs(100);
    assertThat(started).isTrue();
  }
}

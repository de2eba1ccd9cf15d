package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JournaledLogsTest {
  private long nowMs;
  private double filledFiles;
  private final JournaledLogs logs = new JournaledLogs(() -> nowMs, () -> filledFiles);
  private final List<Integer> flushed = new ArrayList<>();
  private final ArrayDeque<Runnable> inProgress = new ArrayDeque<>();

  private JournaledLogs.Log add(int number) {
    JournaledLogs.Log log =
        done -> {
          flushed.add(number);
          inProgress.add(done);
        };
    logs.add(log);
    return log;
  }

  private void tickAndComplete() {
    logs.onTick();
    while (!inProgress.isEmpty()) {
      inProgress.remove().run();
    }
  }

  @Test
  void quietJournalFlushesOneOldLogPerTick() {
    IntStream.range(0, 3).forEach(this::add);
    tickAndComplete();
    assertThat(flushed).isEmpty();

    nowMs += JournaledLogs.MAX_AGE_MS;
    tickAndComplete();
    tickAndComplete();

    assertThat(flushed).containsExactly(0, 1);
    assertThat(logs.delayNs()).isZero();
  }

  @Test
  void removedLogIsNotFlushed() {
    logs.remove(add(0));
    add(1);
    nowMs += JournaledLogs.MAX_AGE_MS;
    tickAndComplete();
    assertThat(flushed).containsExactly(1);
  }

  @Test
  void flushesKeepStepWithTheJournal() {
    IntStream.range(0, 1_000).forEach(this::add);
    filledFiles = JournaledLogs.FILES_PER_PASS / 8;
    tickAndComplete();
    assertThat(flushed).hasSize(125).isSorted();
  }

  @Test
  void logsWithoutFurtherAppendsAreAllFlushedWithinAPass() {
    IntStream.range(0, 1_000).forEach(this::add);
    while (filledFiles <= JournaledLogs.FILES_PER_PASS) {
      filledFiles += 0.01;
      tickAndComplete();
    }
    assertThat(flushed).hasSize(1_000);
  }

  @Test
  void journalSlowsDownUntilLateFlushesHaveCaughtUp() {
    IntStream.range(0, 1_000).forEach(this::add);
    filledFiles = 0.1;
    logs.onTick();
    assertThat(flushed).hasSize(JournaledLogs.MAX_FLUSHES);
    assertThat(logs.delayNs()).isZero();

    tickAndComplete();
    assertThat(logs.delayNs()).isPositive();

    logs.onTick();
    assertThat(logs.delayNs()).isZero();
  }
}

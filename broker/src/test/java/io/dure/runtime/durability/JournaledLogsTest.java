package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournaledLogsTest {
  private long nowMs;
  private int newestFile = 1;
  private int wantedFile;
  private final JournaledLogs logs =
      new JournaledLogs(() -> nowMs, () -> newestFile, () -> wantedFile);
  private final List<String> flushed = new ArrayList<>();
  private final ArrayDeque<Runnable> underWay = new ArrayDeque<>();

  private JournaledLogs.Log add(String name) {
    JournaledLogs.Log log =
        done -> {
          flushed.add(name);
          underWay.add(done);
        };
    logs.add(log);
    return log;
  }

  private void endFlushes() {
    while (!underWay.isEmpty()) {
      assertThat(underWay).hasSize(1);
      underWay.remove().run();
    }
  }

  @Test
  void oneOldLogIsFlushedInATick() {
    add("a");
    add("b");
    nowMs = JournaledLogs.AGE_MS - 1;
    logs.onTick();
    assertThat(flushed).isEmpty();

    nowMs++;
    logs.onTick();
    endFlushes();
    assertThat(flushed).containsExactly("a");

    logs.onTick();
    assertThat(flushed).containsExactly("a", "b");
  }

  @Test
  void logsOfAFileThatTheJournalNeedsDoNotWaitForTicks() {
    add("a");
    add("b");
    newestFile++;
    add("in the newest file");
    wantedFile++;

    logs.flushNext();
    logs.onTick();
    endFlushes();

    assertThat(flushed).containsExactly("a", "b");
  }

  @Test
  void aLogThatWasFlushedOutOfTurnIsLeftOut() {
    logs.remove(add("a"));
    add("b");
    newestFile++;

    logs.onTick();

    assertThat(flushed).containsExactly("b");
  }
}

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
  private final ArrayDeque<Runnable> inProgress = new ArrayDeque<>();

  private JournaledLogs.Log add(String name) {
    JournaledLogs.Log log =
        done -> {
          flushed.add(name);
          inProgress.add(done);
        };
    logs.add(log);
    return log;
  }

  private void completeFlushes() {
    while (!inProgress.isEmpty()) {
      assertThat(inProgress).hasSize(1);
      inProgress.remove().run();
    }
  }

  @Test
  void oneOldLogIsFlushedPerTick() {
    add("a");
    add("b");
    nowMs = JournaledLogs.MAX_AGE_MS - 1;
    logs.onTick();
    assertThat(flushed).isEmpty();

    nowMs++;
    logs.onTick();
    completeFlushes();
    assertThat(flushed).containsExactly("a");

    logs.onTick();
    assertThat(flushed).containsExactly("a", "b");
  }

  @Test
  void logsBlockingFileReuseAreFlushedImmediately() {
    add("a");
    add("b");
    newestFile++;
    add("in the newest file");
    wantedFile++;

    logs.flushNext();
    logs.onTick();
    completeFlushes();

    assertThat(flushed).containsExactly("a", "b");
  }

  @Test
  void logFlushedOutOfOrderIsSkipped() {
    logs.remove(add("a"));
    add("b");
    newestFile++;

    logs.onTick();

    assertThat(flushed).containsExactly("b");
  }
}

package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class YieldingReadsTest {
  private final List<Long> pauses = new ArrayList<>();
  private long flushes;
  private long nowNs;

  private void read(long durationNs, int concurrentFlushes) {
    FlushQueue immediate = (work, _, _) -> work.run();
    new YieldingReads(immediate, () -> flushes, () -> nowNs, pauses::add)
        .submit(
            () -> {
              nowNs += durationNs;
              flushes += concurrentFlushes;
            },
            Runnable::run,
            () -> {});
  }

  @Test
  void onlyAReadThatOverlapsWithAFlushIsFollowedByAPause() {
    read(3_000, 0);
    read(5_000, 1);
    read(7_000, 0);
    assertThat(pauses).containsExactly(5_000L);
  }

  @Test
  void pauseAfterAStalledReadIsBounded() {
    read(10_000_000_000L, 1);
    assertThat(pauses).containsExactly(20_000_000L);
  }
}

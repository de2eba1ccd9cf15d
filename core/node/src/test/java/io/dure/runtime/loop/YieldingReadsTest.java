package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class YieldingReadsTest {
  private final List<Long> pauses = new ArrayList<>();
  private long flushes;
  private long nowNs;
  private final YieldingReads reads =
      new YieldingReads((work, _, _) -> work.run(), () -> flushes, () -> nowNs, pauses::add);

  private void read(long durationNs, int concurrentFlushes) {
    reads.submit(
        () -> {
          nowNs += durationNs;
          flushes += concurrentFlushes;
        },
        Runnable::run,
        () -> {});
  }

  @Test
  void urgentReadDoesNotPause() {
    reads.submitFirst(() -> flushes++, Runnable::run, () -> {});

    assertThat(flushes).isOne();
    assertThat(pauses).isEmpty();
  }

  @Test
  void flushThatWaitedBehindAReadSlowsTheNextRead() {
    read(3_000, 0);
    flushes++;
    read(5_000, 0);
    assertThat(pauses).containsExactly(15_000L);
  }

  @Test
  void readsPauseOnlyWhileTheBrokerIsFlushing() {
    read(3_000, 0);
    read(5_000, 1);
    read(7_000, 0);
    assertThat(pauses).containsExactly(15_000L);
  }

  @Test
  void pauseAfterAStalledReadIsBounded() {
    read(10_000_000_000L, 1);
    assertThat(pauses).containsExactly(60_000_000L);
  }
}

package io.dure.share.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeLoop;
import io.dure.memory.MemoryBudgets;
import org.junit.jupiter.api.Test;

class QueueMemoryTest {
  @Test
  void oldestWaitOfAnyLoopLimitsTheAdmissionsOfAll() {
    var memory = new QueueMemory(MemoryBudgets.ofHeap(1L << 30));
    var starved = new FakeLoop();
    memory.setOldestWaitMs(starved, 5_000);
    memory.setOldestWaitMs(new FakeLoop(), 60_000);
    assertThat(memory.admitsUntilMs()).isBetween(5_000L, 59_999L);

    memory.setOldestWaitMs(starved, Long.MAX_VALUE);
    assertThat(memory.admitsUntilMs()).isGreaterThanOrEqualTo(60_000);
  }
}

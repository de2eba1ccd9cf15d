package io.dure.mirror.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.memory.MemoryBudget;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ReceiveMemoryTest {
  private final MemoryBudget budget = new MemoryBudget(100_000);
  private final ReceiveMemory memory = new ReceiveMemory(budget, 1 << 20);

  @Test
  void responseWaitsUntilItFitsUnlessItIsSmall() {
    ByteBuffer first = memory.tryAllocate(40_000).orElseThrow();
    assertThat(memory.tryAllocate(40_000)).isPresent();

    assertThat(memory.tryAllocate(40_000)).isEmpty();
    memory.release(memory.tryAllocate(1_000).orElseThrow());
    memory.release(first);
    assertThat(memory.tryAllocate(40_000)).isPresent();
    assertThat(budget.usedBytes()).isEqualTo(80_000);
  }

  @Test
  void onlyOneLargeResponseAtATimeExceedsTheBudget() {
    assertThat(memory.tryAllocate(40_000)).isPresent();
    ByteBuffer large = memory.tryAllocate(500_000).orElseThrow();

    assertThat(memory.tryAllocate(500_000)).isEmpty();
    memory.release(large);
    assertThat(memory.tryAllocate(500_000)).isPresent();
  }
}

package io.dure.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppendMemoryTest {
  private final MemoryBudget budget = new MemoryBudget(1_000);
  private final AppendMemory memory = new AppendMemory(budget, 10);
  private final List<Integer> granted = new ArrayList<>();

  private void reserve(int bytes) {
    memory.reserve(bytes).whenDone(_ -> granted.add(bytes));
  }

  @Test
  void appendsWaitInOrderAndAnOversizedOneRunsAlone() {
    memory.addGathered(10L * memory.gatherBytes());
    List.of(500, 2_000, 1).forEach(this::reserve);
    assertThat(granted).containsExactly(500);
    assertThat(budget.isExceeded()).isFalse();

    memory.release(500);
    assertThat(granted).containsExactly(500, 2_000);

    memory.release(2_000);
    assertThat(granted).containsExactly(500, 2_000, 1);
  }
}

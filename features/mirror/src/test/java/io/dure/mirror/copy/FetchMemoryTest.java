package io.dure.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FetchMemoryTest {
  private final MemoryBudgets accounts = MemoryBudgets.ofHeap(100L << 20);
  private final FetchMemory memory = new FetchMemory(accounts);

  @Test
  void fetchesOfManyFetchersStayWithinTheShare() {
    memory.addFetchers(10_000);
    long granted =
        IntStream.range(0, 10_000)
            .filter(_ -> memory.reserve(memory.fetchBytes(), () -> {}).isPresent())
            .count();

    assertThat(granted).isPositive();
    assertThat(accounts.of(Budget.MIRRORS).usedBytes())
        .isLessThanOrEqualTo(accounts.of(Budget.MIRRORS).limitBytes());
  }

  @Test
  void waitingFetcherIsWokenWhenTheLastHolderReleases() {
    List<String> woken = new ArrayList<>();
    FetchMemory.Reservation first = memory.reserve(50 << 20, () -> {}).orElseThrow();
    FetchMemory.Reservation append = first.hold();
    assertThat(memory.reserve(1, () -> woken.add("second"))).isEmpty();

    first.release();
    assertThat(woken).isEmpty();
    append.release();
    assertThat(woken).containsExactly("second");
    assertThat(accounts.of(Budget.MIRRORS).usedBytes()).isZero();
  }
}

package io.dure.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.memory.MemoryBudget.Growth;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MemoryBudgetTest {
  private static final long HEAP = 256_000_000;

  private final List<String> warnings = new ArrayList<>();
  private final MemoryBudgets budgets =
      new MemoryBudgets(HEAP, Map.of(), (budget, owner) -> warnings.add(budget + " " + owner));
  private final MemoryBudget groups = budgets.of(Budget.GROUPS);

  @Test
  void allBudgetsAndTheReplicationCacheFitTheHeap() {
    long sum =
        budgets.state().limitBytes()
            + budgets.usage().stream()
                .filter(it -> !it.budget().isState)
                .mapToLong(MemoryUse::limitBytes)
                .sum();
    assertThat(sum + HEAP / 32).isLessThan(HEAP);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REGISTRY")
  void budgetIsAvailableWhileAllOthersAreFullAndIsALimit(Budget budget) {
    fillAllExcept(budget, Budget.REGISTRY);
    MemoryBudget memory = budgets.of(budget);

    assertThat(memory.tryReserve(Growth.OPERATION, memory.limitBytes())).isTrue();
    assertThat(memory.tryReserve(Growth.OPERATION, 1)).isFalse();
  }

  @Test
  void registryUsesOnlyWhatTheOtherStateLeavesFree() {
    fillAllExcept(Budget.QUEUES, Budget.REGISTRY);
    MemoryBudget registry = budgets.of(Budget.REGISTRY);

    assertThat(registry.tryReserve(Growth.OPERATION, budgets.of(Budget.QUEUES).limitBytes()))
        .isTrue();
    assertThat(registry.tryReserve(Growth.OPERATION, 1)).isFalse();
  }

  private void fillAllExcept(Budget one, Budget other) {
    budgets.usage().stream()
        .filter(it -> it.budget() != one && it.budget() != other)
        .forEach(it -> budgets.of(it.budget()).add(it.limitBytes()));
  }

  @ParameterizedTest
  @EnumSource(Budget.class)
  void budgetIsDocumentedWithItsPercentage(Budget budget) throws IOException {
    assertThat(Files.readString(Repository.file("docs/reference/limits.md")))
        .contains("| `%s` | %s %% |".formatted(budget.label(), budget.percent).replace(".0 ", " "));
  }

  @Test
  void concurrentReservationsFillTheBudgetExactly() {
    var memory = new MemoryBudget(100_000);
    long granted =
        IntStream.range(0, 200_000)
            .parallel()
            .filter(_ -> memory.tryReserve(Growth.OPERATION, 1))
            .count();

    assertThat(granted).isEqualTo(100_000).isEqualTo(memory.usedBytes());
  }

  @Test
  void partReportsUsageAndRejectionsToItsBudget() {
    MemoryBudget part = groups.part("p-0", 1_600);
    part.add(1_400);

    assertThat(part.admit(Growth.NEW, 1)).isFalse();
    assertThat(part.admit(Growth.EXTENSION, 100)).isTrue();
    assertThat(groups.use(Budget.GROUPS))
        .isEqualTo(
            new MemoryUse(Budget.GROUPS, groups.limitBytes(), 1_400, 1, 0, Optional.empty()));
    assertThat(warnings).containsExactly("GROUPS p-0");
  }

  @Test
  void storedStateBorrowsUnusedMemoryWhichOthersThenCannotUse() {
    long borrowed = budgets.state().limitBytes() * 3 / 4;
    assertThat(borrowed).isGreaterThan(groups.limitBytes());
    assertThat(groups.canLoad(borrowed)).isTrue();
    groups.add(borrowed);
    MemoryBudget producers = budgets.of(Budget.PRODUCERS);
    producers.add(producers.limitBytes());

    assertThat(groups.canLoad(1)).isFalse();
    MemoryBudget metadata = budgets.of(Budget.METADATA);
    assertThat(metadata.fits(Growth.OPERATION, metadata.limitBytes())).isFalse();
    assertThat(metadata.fits(Growth.OPERATION, 1_000)).isTrue();
  }

  @Test
  void closedReservationCannotGrowAgain() {
    var reservation = new Reservation(groups);
    assertThat(reservation.tryResize(Growth.NEW, 100)).isTrue();
    reservation.close();

    assertThat(reservation.tryResize(Growth.NEW, 100)).isFalse();
    assertThat(budgets.state().usedBytes()).isZero();
  }
}

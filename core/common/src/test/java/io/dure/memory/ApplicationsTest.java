package io.dure.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how IDs are attributed to applications. */
class ApplicationsTest {
  @ParameterizedTest
  @CsvSource({
    "job1-0-57, job1-",
    "id123, id",
    "orders, orders",
    "console-consumer-4711, console-consumer-",
    "app-abcdefab-0c1d-4e2f-8a3b-5c6d7e8f9a0b-1, app-",
    "tx1b2c3d4e-0c1d-4e2f-8a3b-5c6d7e8f9a0b, tx",
    "17, ''"
  })
  void prefixEndsBeforeTheGeneratedPart(String id, String prefix) {
    assertThat(Applications.prefixOf(id)).isEqualTo(prefix);
  }

  @Test
  void budgetReportsTheLargestApplicationOfItsCurrentPartsToPermittedUsers() {
    var budget = new MemoryBudget(1_000);
    List<MemoryBudget> parts = Stream.of("a", "b", "c").map(it -> budget.part(it, 100)).toList();
    var applications = new Applications();
    applications.add(new Applications.Usage("job-", 2, 90));
    parts.forEach(it -> it.setApplications(Optional.of(applications)));

    parts.getFirst().clear();

    MemoryUse use = budget.use(Budget.TRANSACTIONS);
    assertThat(use.visibleFor(_ -> false, _ -> true).largest())
        .contains(new Applications.Usage("job-", 4, 180));
    assertThat(use.visibleFor(_ -> true, _ -> false).largest()).isEmpty();
  }
}

package io.dure.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.ReplicationFactorChange.Partition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationFactorChangeTest {
  private static final Map<Integer, String> RACKS =
      Map.of(0, "a", 1, "b", 2, "c", 3, "a", 4, "b", 5, "c");

  @ParameterizedTest
  @CsvSource({"1,3", "2,3", "5,3", "3,2", "3,1", "3,6"})
  void planKeepsLeadersAndSpreadsOverRacksAndBrokers(int from, int to) {
    List<Partition> partitions =
        IntStream.range(0, 60)
            .mapToObj(p -> IntStream.range(p, p + from).mapToObj(i -> i % 6).toList())
            .map(replicas -> new Partition(replicas, replicas))
            .toList();

    List<List<Integer>> plan =
        new ReplicationFactorChange(RACKS.keySet(), RACKS, Map.of()).plan(partitions, to);

    for (int p = 0; p < plan.size(); p++) {
      assertThat(plan.get(p)).hasSize(to).doesNotHaveDuplicates().startsWith(p % 6);
      assertThat(plan.get(p).stream().map(RACKS::get).distinct()).hasSize(Math.min(to, 3));
    }
    assertThat(
            plan.stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(id -> id, Collectors.counting()))
                .values())
        .allSatisfy(count -> assertThat(count).isBetween(10L * to - 1, 10L * to + 1));
  }

  @Test
  void replicaThatIsOutOfSyncIsRemovedFirst() {
    var change = new ReplicationFactorChange(Set.of(1, 2, 3), Map.of(), Map.of());

    assertThat(change.plan(List.of(new Partition(List.of(1, 2, 3), List.of(2, 3))), 2))
        .containsExactly(List.of(2, 3));
  }
}

package io.dure.balance;

import static io.dure.balance.Clusters.after;
import static io.dure.balance.Clusters.leaderCounts;
import static io.dure.balance.Clusters.partition;
import static io.dure.balance.Clusters.racks;
import static io.dure.balance.Clusters.replicas;
import static io.dure.balance.Clusters.withLeaderRacks;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.sim.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the planner with leader racks and with racks of unequal size. */
class RackPlanningTest {
  private static final int ALL = Integer.MAX_VALUE;
  private static final long MB = 1L << 20;

  /** Returns a layout with one replica of each partition in each rack, assigned in rotation. */
  private static Layout onePerRack(int topics, int partitionsPerTopic, int... sizes) {
    List<Layout.Partition> all = new ArrayList<>();
    for (int n = 0; n < topics * partitionsPerTopic; n++) {
      Integer[] on = new Integer[sizes.length];
      int first = 1;
      for (int rack = 0; rack < sizes.length; rack++) {
        on[(rack + n) % sizes.length] = first + n % sizes[rack];
        first += sizes[rack];
      }
      all.add(partition(n / partitionsPerTopic, n % partitionsPerTopic, 0, on));
    }
    return new Layout(racks(sizes), all);
  }

  private static List<Move> plan(Layout layout) {
    return Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);
  }

  @ParameterizedTest
  @Tag("soak")
  @CsvSource({"34, 33, 33, 1000", "34, 33, 33, 100", "48, 48, 4, 100", "4, 3, 3, 100"})
  void workIsLinearInReplicasIfRacksAreUnequal(int a, int b, int c, int partitionsPerTopic) {
    Layout layout = onePerRack(20_000 / partitionsPerTopic, partitionsPerTopic, a, b, c);
    for (Layout each : List.of(layout, withLeaderRacks(layout, "a", "b"))) {
      var draft = new LayoutDraft(after(each, plan(each)), ImbalanceTolerance.DEFAULT, 100);
      assertThat(Planner.plan(draft)).isEmpty();
      assertThat(draft.examined()).isLessThan(10 * 60_000);
    }
  }

  /** More pairs of brokers differ between the racks than the planner tries. */
  @Test
  void replicasAreBalancedWithinLargestRack() {
    Layout even = onePerRack(1, 2_000, 50, 25, 25);
    Layout layout = changed(even, p -> p.id().index() < 500 ? replaced(p, 1, 2) : p);
    assertThat(replicas(layout)).startsWith(30, 50, 40);

    assertThat(replicas(after(layout, plan(layout)))).isEqualTo(replicas(even));
  }

  /** The brokers of the small rack are always above the mean, and the others below it. */
  @Test
  void diskUsageIsBalancedWithinEachRack() {
    Layout layout =
        changed(
            onePerRack(1, 48, 4, 4, 2),
            p ->
                new Layout.Partition(
                    p.topic(),
                    p.id(),
                    p.replicas(),
                    3,
                    p.hold(),
                    (p.id().index() % 2 == 0 ? 1_000 : 500) * MB,
                    0));

    long[] disk = Clusters.diskUsage(after(layout, plan(layout)));

    assertThat(Math.max(disk[8], disk[9])).isLessThanOrEqualTo((disk[8] + disk[9]) / 2 * 12 / 10);
    assertThat(Math.max(disk[0], disk[1])).isLessThanOrEqualTo((disk[8] + disk[9]) / 4 * 12 / 10);
  }

  private static Layout changed(Layout layout, UnaryOperator<Layout.Partition> change) {
    return new Layout(layout.brokers(), layout.partitions().stream().map(change).toList());
  }

  private static Layout.Partition replaced(Layout.Partition p, int from, int to) {
    var on = p.replicas().stream().map(node -> node.value() == from ? to : node.value());
    return partition(0, p.id().index(), 0, on.toArray(Integer[]::new));
  }

  @Test
  void leadersMoveToFirstRackWithoutCopying() {
    Layout layout = withLeaderRacks(onePerRack(1, 12, 2, 2, 1), "b", "a");

    List<Move> moves = plan(layout);

    assertThat(leaderCounts(after(layout, moves))).containsExactly(0, 0, 6, 6, 0);
    assertThat(moves).allMatch(move -> move.added().isEmpty());
    assertThat(moves.getFirst().reasons())
        .containsExactly(new Reason(Reason.Code.LEADER_RACK, List.of("b")));
    assertThat(plan(after(layout, moves))).isEmpty();
  }

  @Test
  void singleReplicasMoveToFirstRackAndStayThere() {
    var partitions = IntStream.range(0, 10).mapToObj(i -> partition(0, i, 0, 1 + i % 5)).toList();
    Layout layout = withLeaderRacks(new Layout(racks(2, 2, 1), partitions), "a", "b");

    assertThat(replicas(Clusters.execute(layout, 3).layout())).containsExactly(5, 5, 0, 0, 0);
  }

  @Test
  void trafficIsBalancedWithinFirstRack() {
    List<Layout.Partition> partitions = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Layout.Partition p = partition(0, i, 0, 1 + i % 2, 2 - i % 2, 3);
      long rate = i % 2 == 0 ? 100 * MB : 10 * MB;
      partitions.add(new Layout.Partition(p.topic(), p.id(), p.replicas(), 3, p.hold(), 0, rate));
    }
    Layout layout = withLeaderRacks(new Layout(racks(2, 1), partitions), "a");

    Layout then = after(layout, plan(layout));

    assertThat(leaderCounts(then)).containsExactly(4, 4, 0);
    assertThat(then.partitions())
        .filteredOn(p -> p.bytesPerSecond() == 100 * MB)
        .extracting(p -> p.replicas().getFirst())
        .contains(NodeId.of(1), NodeId.of(2));
  }

  @Test
  @Tag("seeds")
  void randomClustersConvergeWithAllLeadersInFirstRack() {
    for (long seed = 0; seed < Seeds.scaled(300); seed++) {
      Random random = new Random(seed);
      var brokers = racks(random.ints(2 + random.nextInt(3), 2, 5).toArray());
      var partitions =
          Clusters.scattered(random, 5, brokers.size(), 1 + random.nextInt(3), seed % 2 << 30);
      Layout layout = withLeaderRacks(new Layout(brokers, partitions), "b", "a");

      Layout then = Clusters.execute(layout, 1 + random.nextInt(20)).layout();

      assertThat(then.partitions())
          .as("seed %d", seed)
          .allMatch(p ->
              then.brokers().get(Clusters.indexOf(then, p.replicas().getFirst())).leaderRank()
                  == 0);
    }
  }
}

package io.dure.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.model.BalanceOutlook.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exchanges of leaders for the bytes that they send. */
class TrafficPlanningTest {
  private static final long MIB = 1 << 20;
  private static final int ALL = Integer.MAX_VALUE;
  private static final ImbalanceTolerance DEFAULT = ImbalanceTolerance.DEFAULT;

  private static Layout sending(
      Layout layout, Layout.Hold hold, ToLongFunction<Layout.Partition> rates) {
    return new Layout(
        layout.brokers(),
        layout.partitions().stream()
            .map(p ->
                new Layout.Partition(
                    p.topic(), p.id(), p.replicas(), 3, hold, 0, rates.applyAsLong(p)))
            .toList());
  }

  /** Returns topics of one partition on three brokers, of which those of the first are busier. */
  private static Layout skewed(int topics, Layout.Hold hold, long busy, long other) {
    var partitions =
        IntStream.range(0, topics)
            .mapToObj(it -> Clusters.roundRobin(it, 1, 3, 3, 0).getFirst())
            .toList();
    return sending(
        new Layout(Clusters.brokers(3), partitions),
        hold,
        p -> p.replicas().getFirst().value() == 1 ? busy : other);
  }

  private static double busiestToMean(Layout layout) {
    long[] sent = new long[layout.brokers().size()];
    layout
        .partitions()
        .forEach(p -> sent[p.replicas().getFirst().value() - 1] += p.bytesPerSecond());
    var all = LongStream.of(sent).summaryStatistics();
    return all.getMax() / all.getAverage();
  }

  /** Runs rounds as the controller does, in which no leader changes twice. */
  private static Layout balanced(Layout layout) {
    Layout now = layout;
    List<Move> round = Planner.plan(now, DEFAULT, ALL);
    while (!round.isEmpty()) {
      round = Planner.nextRound(now, DEFAULT.aim(), ALL);
      assertThat(round).allMatch(it -> it.added().isEmpty());
      Set<PartitionId> moved = round.stream().map(Move::partition).collect(Collectors.toSet());
      now =
          new Layout(
              now.brokers(),
              Clusters.after(now, round).partitions().stream()
                  .map(p ->
                      moved.contains(p.id())
                          ? new Layout.Partition(
                              p.topic(),
                              p.id(),
                              p.replicas(),
                              3,
                              Layout.Hold.RECENT,
                              0,
                              p.bytesPerSecond())
                          : p)
                  .toList());
    }
    assertThat(Clusters.spread(now, Clusters.leaderCounts(now))).isLessThanOrEqualTo(1);
    return now;
  }

  @ParameterizedTest
  @CsvSource({"9, 2200, 300", "9, 3800, 2000", "150, 150, 50"})
  void busyLeadersAreSpread(int topics, long busyKib, long otherKib) {
    assertThat(
            busiestToMean(
                balanced(skewed(topics, Layout.Hold.FREE, busyKib << 10, otherKib << 10))))
        .isLessThanOrEqualTo(1.1);
  }

  @Test
  void roundHasFourChangesPerBroker() {
    assertThat(Planner.nextRound(skewed(90, Layout.Hold.FREE, 9 * MIB, MIB), DEFAULT, ALL))
        .hasSize(4);
  }

  @Test
  void noLeaderIsExchangedWhileABrokerIsOffline() {
    Layout layout = Clusters.with(skewed(9, Layout.Hold.FREE, 9 * MIB, MIB), 3, BrokerDuty.ABSENT);
    assertThat(Planner.plan(layout, DEFAULT, ALL)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "3, FREE, UNEVEN_FOR_HOT_PARTITION",
    "9, PINNED, UNEVEN_FOR_MANUAL_ASSIGNMENTS",
    "9, RECENT, UNEVEN_FOR_RECENT_MOVES"
  })
  void imbalanceWithoutARemedyIsExplained(int topics, Layout.Hold hold, Kind cause) {
    var plan = ExplainedPlan.of(skewed(topics, hold, 9 * MIB, MIB), DEFAULT, DEFAULT, ALL);

    assertThat(plan.moves()).isEmpty();
    assertThat(plan.problems()).map(it -> it.kind() + it.brokers()).containsExactly(cause + "[1]");
  }

  /** Each broker has ten topics with 1 to 12 partitions, 1 to 10 readers and log-normal rates. */
  @Tag("soak")
  @ParameterizedTest
  @CsvSource({"3, 1.09, 1.17", "6, 1.17, 1.38", "12, 1.22, 1.67"})
  void syntheticClustersReachTheirTargets(int brokers, double median, double ninetieth) {
    double[] ratios =
        IntStream.range(0, 100)
            .mapToDouble(
                seed -> busiestToMean(balanced(synthetic(brokers, new SplittableRandom(seed)))))
            .sorted()
            .toArray();
    System.out.printf("%d brokers: %.3f / %.3f%n", brokers, ratios[49], ratios[89]);
    assertThat(ratios[49]).isLessThanOrEqualTo(median);
    assertThat(ratios[89]).isLessThanOrEqualTo(ninetieth);
  }

  private static Layout synthetic(int brokers, SplittableRandom random) {
    List<Layout.Partition> partitions = new ArrayList<>();
    Map<String, Double> rates = new HashMap<>();
    for (int topic = 0; topic < 10 * brokers; topic++) {
      partitions.addAll(Clusters.roundRobin(topic, random.nextInt(1, 13), 3, brokers, 0));
      rates.put(
          partitions.getLast().topic(),
          MIB * Math.exp(1.2 * random.nextGaussian()) * (2 + random.nextInt(1, 11)));
    }
    Layout even = Clusters.execute(new Layout(Clusters.brokers(brokers), partitions), ALL).layout();
    return sending(
        even,
        Layout.Hold.FREE,
        p -> (long) (rates.getOrDefault(p.topic(), 0.0) * Math.exp(0.7 * random.nextGaussian())));
  }
}

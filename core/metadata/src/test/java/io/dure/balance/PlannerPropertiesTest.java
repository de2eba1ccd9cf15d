package io.dure.balance;

import static io.dure.balance.Clusters.diskUsage;
import static io.dure.balance.Clusters.leaderCounts;
import static io.dure.balance.Clusters.replicas;
import static io.dure.balance.Clusters.spread;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Properties that every plan must have, checked on many random clusters. */
class PlannerPropertiesTest {
  /** Some tests assert an average, which requires a sample of this size. */
  private static final int MIN_SEEDS = 18;

  private static final int SEEDS = Math.max(MIN_SEEDS, Seeds.scaled(300));
  private static final int ALL = Integer.MAX_VALUE;

  /** Returns a balanced cluster to which one random change has been applied. */
  private static Layout changed(Random random, boolean sizes) {
    int brokers = 3 + random.nextInt(10);
    int copies = 1 + random.nextInt(3);
    long maxBytes = sizes ? 1L << 30 : 0;
    var scattered = Clusters.scattered(random, 1 + random.nextInt(12), brokers, copies, maxBytes);
    Layout layout = new Layout(Clusters.brokers(brokers), scattered);
    layout = Clusters.after(layout, Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL));
    switch (random.nextInt(3)) {
      case 0 -> layout = Clusters.plus(layout, Clusters.broker(brokers + 1, BrokerDuty.OPEN));
      case 1 ->
          layout =
              Clusters.plus(
                  layout,
                  Clusters.broker(brokers + 1, BrokerDuty.OPEN),
                  Clusters.broker(brokers + 2, BrokerDuty.OPEN));
      default -> {
        if (brokers > copies) {
          BrokerDuty brokerDuty =
              random.nextBoolean() ? BrokerDuty.LOST : BrokerDuty.DECOMMISSIONED;
          layout = Clusters.with(layout, 1 + random.nextInt(brokers), brokerDuty);
        }
      }
    }
    return layout;
  }

  private static void assertBalancedAndStable(Layout then, long seed) {
    assertThat(spread(then, replicas(then))).as("replicas, seed %d", seed).isLessThanOrEqualTo(1);
    assertThat(spread(then, leaderCounts(then)))
        .as("leaders, seed %d", seed)
        .isLessThanOrEqualTo(1);
    for (Layout.Partition p : then.partitions()) {
      assertThat(new HashSet<>(p.replicas())).as("seed %d", seed).hasSameSizeAs(p.replicas());
      for (var node : p.replicas()) {
        assertThat(then.brokers().get(Clusters.indexOf(then, node)).brokerDuty())
            .as("seed %d", seed)
            .isEqualTo(BrokerDuty.OPEN);
      }
    }
    assertThat(Planner.plan(then, ImbalanceTolerance.DEFAULT, ALL))
        .as("stable, seed %d", seed)
        .isEmpty();
  }

  @Test
  @Tag("seeds")
  void planIsDeterministicAndLeavesClusterBalanced() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Layout layout = changed(new Random(seed), seed % 2 == 0);
      List<Move> plan = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);
      assertThat(Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL)).isEqualTo(plan);
      assertBalancedAndStable(Clusters.after(layout, plan), seed);
    }
  }

  @Test
  @Tag("seeds")
  void individualTopicsAreAlmostAlwaysBalanced() {
    int uneven = 0;
    int unevenLeaders = 0;
    int topics = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Layout layout = changed(new Random(seed), false);
      Layout then = Clusters.after(layout, Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL));
      for (String topic : Clusters.topics(then)) {
        Layout one = Clusters.only(then, topic);
        topics++;
        uneven += spread(one, replicas(one)) > 1 ? 1 : 0;
        unevenLeaders += spread(one, leaderCounts(one)) > 1 ? 1 : 0;
      }
    }
    System.out.printf(
        "unbalanced topics: %d by replicas and %d by leaders, out of %d%n",
        uneven, unevenLeaders, topics);
    assertThat(uneven).isLessThanOrEqualTo(topics / 50);
    assertThat(unevenLeaders).isLessThanOrEqualTo(topics / 10);
  }

  /**
   * All replicas have the same size here, so minimizing bytes minimizes the number of moved
   * replicas.
   */
  @Test
  @Tag("seeds")
  void movedBytesAreWithinTwentyPercentOfLowerBound() {
    long moved = 0;
    long least = 0;
    double worst = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Layout layout = withEqualSizes(changed(new Random(seed), false));
      long bound = MovedBytesLowerBound.of(layout);
      long bytes =
          Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL).stream()
              .mapToLong(Move::bytes)
              .sum();
      long incrementalBytes = Clusters.execute(layout, 1 + (int) (seed % 7)).bytes();
      moved += bytes;
      least += bound;
      worst = Math.max(worst, bound == 0 ? 0 : (double) bytes / bound);
      // One replica per topic may have to move to balance the total counts.
      long slack = 100L * (1 + Clusters.topics(layout).size() / 2);
      assertThat(bytes).as("seed %d", seed).isLessThanOrEqualTo(bound + bound / 5 + slack);
      // A truncated plan may also move one replica that the full plan leaves in place.
      assertThat(incrementalBytes)
          .as("incremental, seed %d", seed)
          .isLessThanOrEqualTo(bound + bound / 5 + slack + 100);
    }
    System.out.printf("moved %d, lower bound %d, worst ratio %.2f%n", moved, least, worst);
    assertThat(moved).isLessThanOrEqualTo(least + least / 5);
  }

  /** Leader changes are almost the only part of a move that clients notice. */
  @Test
  @Tag("seeds")
  void leaderChangesStayCloseToLowerBound() {
    long changed = 0;
    long least = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Layout layout = withEqualSizes(changed(new Random(seed), false));
      Clusters.Steps steps = Clusters.execute(layout, 1 + (int) (seed % 7));
      changed += steps.leadersChanged();
      least +=
          Math.max(
              minLeaderChanges(layout),
              Clusters.topics(layout).stream()
                  .mapToLong(topic -> minLeaderChanges(Clusters.only(layout, topic)))
                  .sum());
    }
    System.out.printf("leader changes %d, lower bound %d%n", changed, least);
    assertThat(changed).isLessThanOrEqualTo(least + least * 3 / 5);
  }

  @Test
  void singleTopicHasMinimalLeaderChanges() {
    Layout layout = new Layout(Clusters.brokers(3), Clusters.roundRobin(0, 60, 3, 3, 0));

    layout =
        executeWithMinimalLeaderChanges(Clusters.plus(layout, Clusters.broker(4, BrokerDuty.OPEN)));
    layout =
        executeWithMinimalLeaderChanges(Clusters.plus(layout, Clusters.broker(5, BrokerDuty.OPEN)));
    layout = Clusters.with(layout, 4, BrokerDuty.DECOMMISSIONED);
    executeWithMinimalLeaderChanges(Clusters.with(layout, 5, BrokerDuty.DECOMMISSIONED));
  }

  private static Layout executeWithMinimalLeaderChanges(Layout layout) {
    Clusters.Steps steps = Clusters.execute(layout, 5);
    assertThat(steps.leadersChanged()).isEqualTo(minLeaderChanges(layout));
    return steps.layout();
  }

  /**
   * Returns a lower bound on leader changes. A leaving broker transfers all its leaderships, and
   * other brokers transfer those in excess of their share.
   */
  private static long minLeaderChanges(Layout layout) {
    long[] leads = leaderCounts(layout);
    long open =
        layout.brokers().stream().filter(broker -> broker.brokerDuty() == BrokerDuty.OPEN).count();
    long share = (layout.partitions().size() + open - 1) / open;
    return IntStream.range(0, leads.length)
        .mapToLong(b ->
            Math.max(
                0,
                leads[b] - (layout.brokers().get(b).brokerDuty() == BrokerDuty.OPEN ? share : 0)))
        .sum();
  }

  private static Layout withEqualSizes(Layout layout) {
    List<Layout.Partition> partitions = new ArrayList<>();
    for (Layout.Partition p : layout.partitions()) {
      partitions.add(
          new Layout.Partition(
              p.topic(), p.id(), p.replicas(), p.targetReplicationFactor(), p.hold(), 100, 0));
    }
    return new Layout(layout.brokers(), partitions);
  }

  // ---- disk usage and traffic ----

  private static final long MB = 1L << 20;

  /**
   * Returns a typical skewed cluster, in which a few partitions have most of the data and traffic.
   * Half of the clusters have racks. The counts are balanced without regard to size and traffic.
   */
  private static Layout skewed(Random random) {
    int brokers = 3 + random.nextInt(8);
    int copies = 1 + random.nextInt(3);
    var scattered = Clusters.scattered(random, 1 + random.nextInt(12), brokers, copies, 0);
    List<Layout.Broker> all =
        random.nextBoolean()
            ? Clusters.brokers(brokers)
            : IntStream.rangeClosed(1, brokers)
                .mapToObj(b -> Clusters.broker(b, "r" + b % 3))
                .toList();
    Layout layout = new Layout(all, scattered);
    layout = Clusters.after(layout, Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL));
    return withLoads(
        layout,
        p -> (long) (MB * Math.pow(2, random.nextGaussian() * 2.5 + 9)),
        p -> (long) (MB * Math.pow(2, random.nextGaussian() * 2.5)));
  }

  private static Layout withLoads(
      Layout layout,
      ToLongFunction<Layout.Partition> bytes,
      ToLongFunction<Layout.Partition> rates) {
    return new Layout(
        layout.brokers(),
        layout.partitions().stream()
            .map(p ->
                new Layout.Partition(
                    p.topic(),
                    p.id(),
                    p.replicas(),
                    p.targetReplicationFactor(),
                    p.hold(),
                    bytes.applyAsLong(p),
                    rates.applyAsLong(p)))
            .toList());
  }

  private static int sharedRacks(Layout layout) {
    int shared = 0;
    for (Layout.Partition p : layout.partitions()) {
      long racks =
          p.replicas().stream()
              .map(node -> layout.brokers().get(Clusters.indexOf(layout, node)))
              .map(broker -> broker.rack().orElse(broker.node().toString()))
              .distinct()
              .count();
      shared += (int) (p.replicas().size() - racks);
    }
    return shared;
  }

  private static int unevenTopics(Layout layout) {
    return (int)
        Clusters.topics(layout).stream()
            .map(topic -> Clusters.only(layout, topic))
            .filter(one -> spread(one, replicas(one)) > 1)
            .count();
  }

  private static long max(long[] loads) {
    return LongStream.of(loads).max().orElseThrow();
  }

  /**
   * Racks of different sizes may prevent even counts, but balancing by size and traffic must not
   * make them worse.
   */
  private static void assertNoLessBalanced(Layout then, Layout before, long seed) {
    assertThat(spread(then, replicas(then)))
        .as("replicas, seed %d", seed)
        .isLessThanOrEqualTo(Math.max(1, spread(before, replicas(before))));
    assertThat(spread(then, leaderCounts(then)))
        .as("leaders, seed %d", seed)
        .isLessThanOrEqualTo(Math.max(1, spread(before, leaderCounts(before))));
    assertThat(Planner.plan(then, ImbalanceTolerance.DEFAULT, ALL))
        .as("stable, seed %d", seed)
        .isEmpty();
  }

  @Test
  @Tag("seeds")
  void largePartitionsAreSpreadAndCountsStayBalanced() {
    double before = 0;
    double after = 0;
    long moved = 0;
    long all = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Layout layout = skewed(new Random(seed));
      List<Move> plan = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);
      Layout then = Clusters.after(layout, plan);

      assertNoLessBalanced(then, layout, seed);
      assertThat(sharedRacks(then)).as("racks, seed %d", seed).isEqualTo(sharedRacks(layout));
      assertThat(unevenTopics(then)).as("seed %d", seed).isLessThanOrEqualTo(unevenTopics(layout));
      assertThat(max(diskUsage(then)))
          .as("seed %d", seed)
          .isLessThanOrEqualTo(max(diskUsage(layout)));
      long sum = LongStream.of(diskUsage(layout)).sum();
      before += (double) max(diskUsage(layout)) * layout.brokers().size() / sum / SEEDS;
      after += (double) max(diskUsage(then)) * layout.brokers().size() / sum / SEEDS;
      moved += plan.stream().mapToLong(Move::bytes).sum();
      all += sum;
    }
    System.out.printf(
        "fullest disk: %.2f of the mean before, %.2f after; %.3f of all bytes moved%n",
        before, after, (double) moved / all);
  }

  /** Brokers start only some of the moves. The rest is replanned from the resulting layout. */
  @Test
  @Tag("seeds")
  void incrementalLoadBalancingMovesSimilarVolume() {
    long once = 0;
    long incremental = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      Layout layout = skewed(random);
      once +=
          Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL).stream()
              .mapToLong(Move::bytes)
              .sum();
      Layout before = layout;
      for (int i = 0; ; i++) {
        assertThat(i).as("converges, seed %d", seed).isLessThan(1_000);
        List<Move> plan = Planner.plan(layout, ImbalanceTolerance.DEFAULT, 100);
        if (plan.isEmpty()) {
          break;
        }
        // Pick arbitrary moves in any order, possibly only one half of a swap.
        List<Move> some = new ArrayList<>(plan);
        Collections.shuffle(some, random);
        some = some.subList(0, 1 + random.nextInt(Math.min(4, some.size())));
        incremental += some.stream().mapToLong(Move::bytes).sum();
        layout = Clusters.after(layout, some);
      }
      assertNoLessBalanced(layout, before, seed);
    }
    System.out.printf(
        "moved %d MB in one step, %d MB incrementally%n", once / MB, incremental / MB);
    assertThat(incremental).isLessThanOrEqualTo(once + once / 2);
  }

  /**
   * Sizes and traffic fluctuate. If the cluster could not be balanced completely, a move
   * occasionally becomes worthwhile. Such moves are rare, and copy at most eight times as many
   * bytes as they gain.
   */
  @Test
  @Tag("seeds")
  void loadNoiseRarelyTriggersMoves() {
    int checks = 0;
    int found = 0;
    double moved = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      Layout layout = skewed(random);
      layout = Clusters.after(layout, Planner.plan(layout, ImbalanceTolerance.DEFAULT.aim(), ALL));
      for (int i = 0; i < 20; i++) {
        Layout noisy =
            withLoads(
                layout,
                p -> (long) (p.bytes() * (0.95 + random.nextDouble() * 0.1)),
                p -> (long) (p.bytesPerSecond() * (0.9 + random.nextDouble() * 0.2)));
        checks++;
        if (!Planner.plan(noisy, ImbalanceTolerance.DEFAULT, ALL).isEmpty()) {
          found++;
          List<Move> plan = Planner.plan(noisy, ImbalanceTolerance.DEFAULT.aim(), ALL);
          long bytes = plan.stream().mapToLong(Move::bytes).sum();
          moved += (double) bytes / LongStream.of(diskUsage(noisy)).sum();
          layout = Clusters.after(layout, plan);
        }
      }
    }
    System.out.printf(
        "%d of %d checks planned moves, averaging %.5f of all bytes%n",
        found, checks, moved / Math.max(1, found));
    assertThat(moved / checks).isLessThan(0.001);
    assertThat(found).isLessThan(checks / 20);
  }

  /** A new broker receives small replicas, as long as its disk usage stays close to the mean. */
  @Test
  @Tag("seeds")
  void newBrokerReceivesSmallReplicas() {
    long moved = 0;
    long share = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Layout layout = skewed(new Random(seed));
      layout = Clusters.after(layout, Planner.plan(layout, ImbalanceTolerance.DEFAULT.aim(), ALL));
      int brokers = layout.brokers().size();
      layout = Clusters.plus(layout, Clusters.broker(brokers + 1, BrokerDuty.OPEN));
      List<Move> plan = Planner.plan(layout, ImbalanceTolerance.DEFAULT.withoutMoves(), ALL);
      Layout then = Clusters.after(layout, plan);
      moved += plan.stream().mapToLong(Move::bytes).sum();
      share += LongStream.of(diskUsage(layout)).sum() / (brokers + 1);
      assertThat(spread(then, replicas(then))).as("seed %d", seed).isLessThanOrEqualTo(1);
    }
    System.out.printf("filled with %.2f of an even share%n", (double) moved / share);
    assertThat(moved).isLessThan(share / 100 * 85);
  }

  /** The planning time is printed but not checked, because the machine may be busy. */
  @Test
  @Tag("soak")
  void plannerScalesTo300BrokersAnd100000Partitions() {
    Layout even = balancedLayout(34 * 300, 300);
    Layout joined = Clusters.plus(even, Clusters.broker(301, BrokerDuty.OPEN));
    Layout lost = Clusters.with(even, 7, BrokerDuty.LOST);

    assertThat(plan("balanced cluster", even, ALL)).isEmpty();
    assertThat(plan("a broker joins, ten moves", joined, 10)).hasSize(10);
    assertBalanced(Clusters.after(joined, plan("a broker joins, full plan", joined, ALL)));
    assertBalanced(Clusters.after(lost, plan("a broker is lost", lost, ALL)));
    Random random = new Random(1);
    Layout skewed =
        withLoads(
            even,
            p -> (long) (MB * Math.pow(2, random.nextGaussian() * 3 + 9)),
            p -> (long) (MB * Math.pow(2, random.nextGaussian() * 3)));
    plan("by load, 100 moves", skewed, 100);
    assertBalanced(Clusters.after(skewed, plan("by load, full plan", skewed, ALL)));
    plan(
        "by load, a broker joins",
        Clusters.plus(skewed, Clusters.broker(301, BrokerDuty.OPEN)),
        100);
  }

  /**
   * Returns topics of ten partitions with three replicas each, with all replicas of a topic on
   * different brokers. The layout is optimally balanced if {@code brokers} divides {@code topics}.
   */
  private static Layout balancedLayout(int topics, int brokers) {
    List<Layout.Partition> all = new ArrayList<>();
    for (int topic = 0; topic < topics; topic++) {
      for (int i = 0; i < 10; i++) {
        int first = topic + i;
        all.add(
            Clusters.partition(
                topic,
                i,
                1 << 20,
                1 + first % brokers,
                1 + (first + brokers / 3) % brokers,
                1 + (first + 2 * brokers / 3) % brokers));
      }
    }
    return new Layout(Clusters.brokers(brokers), all);
  }

  private static void assertBalanced(Layout then) {
    assertThat(spread(then, replicas(then))).isLessThanOrEqualTo(1);
    assertThat(spread(then, leaderCounts(then))).isLessThanOrEqualTo(1);
  }

  private static List<Move> plan(String what, Layout layout, int maxMoves) {
    long startedNs = System.nanoTime();
    List<Move> moves = Planner.plan(layout, ImbalanceTolerance.DEFAULT, maxMoves);
    System.out.printf(
        "%s: %d moves planned in %d ms%n",
        what, moves.size(), (System.nanoTime() - startedNs) / 1_000_000);
    return moves;
  }
}

package io.dure.balance;

import static io.dure.balance.Clusters.after;
import static io.dure.balance.Clusters.broker;
import static io.dure.balance.Clusters.brokers;
import static io.dure.balance.Clusters.leaderCounts;
import static io.dure.balance.Clusters.partition;
import static io.dure.balance.Clusters.plus;
import static io.dure.balance.Clusters.replicas;
import static io.dure.balance.Clusters.roundRobin;
import static io.dure.balance.Clusters.spread;
import static io.dure.balance.Clusters.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the planner's moves and their reasons in common scenarios. */
class PlannerTest {
  private static final int ALL = Integer.MAX_VALUE;

  private static final Layout THREE = new Layout(brokers(3), roundRobin(0, 60, 3, 3, 100));

  private static List<Reason.Code> kinds(List<Move> moves) {
    return moves.stream().map(move -> move.reasons().getFirst().code()).distinct().toList();
  }

  private static long bytes(List<Move> moves) {
    return moves.stream().mapToLong(Move::bytes).sum();
  }

  @Test
  void balancedClusterNeedsNoMoves() {
    assertThat(Planner.plan(THREE, ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  @Test
  void newBrokerReceivesItsShareWithMinimalBytes() {
    Layout layout = plus(THREE, broker(4, BrokerDuty.OPEN));

    List<Move> moves = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);

    Layout then = after(layout, moves);
    assertThat(replicas(then)).containsExactly(45, 45, 45, 45);
    assertThat(leaderCounts(then)).containsExactly(15, 15, 15, 15);
    assertThat(bytes(moves)).isEqualTo(45 * 100);
    assertThat(moves).allMatch(move -> move.added().equals(List.of(new NodeId(4))));
    assertThat(moves.getFirst().reasons().getFirst())
        .isEqualTo(new Reason(Reason.Code.TOPIC_UNEVEN, List.of("t0", "1", "60", "4", "0")));
    assertThat(Planner.plan(then, ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  @Test
  void singlePartitionTopicsAreMovedToNewBroker() {
    List<Layout.Partition> partitions = new ArrayList<>();
    for (int topic = 0; topic < 40; topic++) {
      partitions.addAll(roundRobin(topic, 1, 3, 3, 10));
    }
    Layout layout = new Layout(brokers(4), partitions);

    List<Move> moves = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);

    assertThat(replicas(after(layout, moves))).containsExactly(30, 30, 30, 30);
    assertThat(leaderCounts(after(layout, moves))).containsExactly(10, 10, 10, 10);
    assertThat(bytes(moves)).isEqualTo(30 * 10);
  }

  @Test
  void truncatedPlanIsCompletedByLaterPlans() {
    Layout layout = plus(THREE, broker(4, BrokerDuty.OPEN));

    assertThat(Planner.plan(layout, ImbalanceTolerance.DEFAULT, 5))
        .hasSize(5)
        .allMatch(move -> move.added().equals(List.of(new NodeId(4))));
    Clusters.Steps steps = Clusters.execute(layout, 5);

    assertThat(replicas(steps.layout())).containsExactly(45, 45, 45, 45);
    assertThat(leaderCounts(steps.layout())).containsExactly(15, 15, 15, 15);
    assertThat(steps.bytes()).isEqualTo(45 * 100);
    assertThat(steps.moves()).isLessThanOrEqualTo(46);
  }

  @Test
  void decommissionedBrokerIsEmptied() {
    Layout five = new Layout(brokers(5), roundRobin(0, 60, 3, 5, 100));
    Layout layout = with(with(five, 2, BrokerDuty.DECOMMISSIONED), 5, BrokerDuty.DECOMMISSIONED);

    List<Move> moves = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);

    Layout then = after(layout, moves);
    assertThat(replicas(then)).containsExactly(60, 0, 60, 60, 0);
    assertThat(leaderCounts(then)).containsExactly(20, 0, 20, 20, 0);
    assertThat(bytes(moves)).isEqualTo(72 * 100);
    assertThat(moves.getFirst().reasons().getFirst())
        .isEqualTo(new Reason(Reason.Code.DECOMMISSIONED, List.of("2")));
  }

  @Test
  void replicasAreMovedOnceBrokerIsConsideredLost() {
    Layout four = new Layout(brokers(4), roundRobin(0, 12, 3, 4, 100));

    assertThat(
            Planner.plan(
                held(with(four, 4, BrokerDuty.ABSENT), 4), ImbalanceTolerance.DEFAULT, ALL))
        .isEmpty();
    Layout lost = with(four, 4, BrokerDuty.LOST);
    List<Move> moves = Planner.plan(lost, ImbalanceTolerance.DEFAULT, ALL);

    assertThat(replicas(after(lost, moves))).containsExactly(12, 12, 12, 0);
    assertThat(bytes(moves)).isEqualTo(9 * 100);
    assertThat(moves.getFirst().reasons().getFirst().code()).isEqualTo(Reason.Code.LOST);
  }

  /**
   * Returns the layout as it would be built from an image, in which partitions with a replica on an
   * offline broker cannot be changed.
   */
  private static Layout held(Layout layout, int broker) {
    return new Layout(
        layout.brokers(),
        layout.partitions().stream()
            .map(p -> p.replicas().contains(new NodeId(broker)) ? hold(p, Layout.Hold.HELD) : p)
            .toList());
  }

  private static Layout.Partition hold(Layout.Partition p, Layout.Hold hold) {
    return new Layout.Partition(
        p.topic(), p.id(), p.replicas(), p.targetReplicationFactor(), hold, 1, 0);
  }

  @Test
  void lostReplicaStaysAssignedWithoutSpareBroker() {
    assertThat(Planner.plan(with(THREE, 3, BrokerDuty.LOST), ImbalanceTolerance.DEFAULT, ALL))
        .isEmpty();
  }

  @Test
  void decommissionRemovesReplicasWithoutSpareBroker() {
    Layout layout = with(THREE, 3, BrokerDuty.DECOMMISSIONED);

    Layout then = after(layout, Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL));

    assertThat(replicas(then)).containsExactly(60, 60, 0);
    assertThat(leaderCounts(then)).containsExactly(30, 30, 0);
  }

  @Test
  void lastReplicaIsNeverRemoved() {
    Layout layout =
        new Layout(
            List.of(broker(1, BrokerDuty.DECOMMISSIONED), broker(2, BrokerDuty.DRAINED)),
            roundRobin(0, 4, 1, 1, 100));

    assertThat(Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  @Test
  void replicationFactorGrowsToDefaultWithEnoughBrokers() {
    List<Layout.Partition> one =
        roundRobin(0, 6, 1, 1, 100).stream()
            .map(p ->
                new Layout.Partition(
                    p.topic(), p.id(), p.replicas(), 3, p.hold(), p.bytes(), p.bytesPerSecond()))
            .toList();
    Layout layout = new Layout(brokers(3), one);

    List<Move> moves = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);

    assertThat(replicas(after(layout, moves))).containsExactly(6, 6, 6);
    assertThat(leaderCounts(after(layout, moves))).containsExactly(2, 2, 2);
    assertThat(kinds(moves)).containsExactly(Reason.Code.COPIES_MISSING);
    assertThat(Layout.achievableReplicationFactor(3, 1)).isEqualTo(1);
    assertThat(Layout.achievableReplicationFactor(3, 2)).isEqualTo(1);
    assertThat(Layout.achievableReplicationFactor(3, 9)).isEqualTo(3);
    assertThat(Layout.achievableReplicationFactor(2, 2)).isEqualTo(2);
    assertThat(Layout.achievableReplicationFactor(5, 4)).isEqualTo(3);
  }

  @Test
  void missingReplicasAreRestoredForManualAssignments() {
    List<Layout.Partition> two =
        roundRobin(0, 6, 2, 2, 100).stream()
            .map(p ->
                new Layout.Partition(
                    p.topic(), p.id(), p.replicas(), 4, Layout.Hold.PINNED, p.bytes(), 0))
            .toList();
    Layout three = new Layout(brokers(3), two);

    Layout then = after(three, Planner.plan(three, ImbalanceTolerance.DEFAULT, ALL));

    assertThat(replicas(then)).containsExactly(6, 6, 6);
    assertThat(leaderCounts(then))
        .as("the preferred leaders are unchanged")
        .containsExactly(3, 3, 0);
    assertThat(Planner.plan(then, ImbalanceTolerance.DEFAULT, ALL))
        .as("no broker is available for a fourth replica")
        .isEmpty();
  }

  @Test
  void replicasUseDistinctRacksWhenPossible() {
    Layout layout =
        new Layout(
            List.of(
                broker(1, "a"),
                broker(2, "a"),
                broker(3, "b"),
                broker(4, "b"),
                broker(5, "c"),
                broker(6, "c")),
            roundRobin(0, 30, 3, 6, 100));

    List<Move> moves = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);

    Layout then = after(layout, moves);
    for (Layout.Partition p : then.partitions()) {
      assertThat(
              p.replicas().stream()
                  .map(n -> then.brokers().get(n.value() - 1).rack().orElseThrow())
                  .distinct())
          .hasSize(3);
    }
    assertThat(spread(then, replicas(then))).isLessThanOrEqualTo(1);
    assertThat(spread(then, leaderCounts(then))).isLessThanOrEqualTo(1);
    assertThat(Planner.plan(then, ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  @Test
  void manualAssignmentIsKeptUnlessBrokerIsDecommissioned() {
    List<Layout.Partition> pinned =
        THREE.partitions().stream().map(p -> hold(p, Layout.Hold.PINNED)).toList();
    Layout layout = new Layout(brokers(4), pinned);

    assertThat(Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
    assertThat(
            Planner.plan(
                with(layout, 1, BrokerDuty.DECOMMISSIONED), ImbalanceTolerance.DEFAULT, ALL))
        .hasSize(60);
  }

  @Test
  void drainedBrokerReceivesNoReplicas() {
    Layout layout = plus(THREE, broker(4, BrokerDuty.DRAINED));

    assertThat(Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  @Test
  void fullDiskSwapsLargeReplicasForSmallOnes() {
    List<Layout.Partition> partitions = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      partitions.add(partition(0, i, i % 2 == 0 ? 4L << 30 : 1L << 30, 1 + i % 2));
    }
    Layout layout = new Layout(brokers(2), partitions);

    List<Move> moves = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);

    long[] disks = Clusters.diskUsage(after(layout, moves));
    assertThat(Math.abs(disks[0] - disks[1])).isLessThan(10L << 30);
    assertThat(replicas(after(layout, moves))).containsExactly(10, 10);
    assertThat(kinds(moves)).containsExactly(Reason.Code.DISK_UNEVEN);
    assertThat(Planner.plan(after(layout, moves), ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  /**
   * One broker is 20% above the mean, but each swap would copy more than eight times as many bytes
   * as it gains.
   */
  @Test
  void swapWithLowBenefitIsSkipped() {
    List<Layout.Partition> partitions = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      partitions.add(partition(0, i, i % 10 == 0 ? 12_000L << 20 : 9_400L << 20, 1 + i % 10));
    }
    Layout layout = new Layout(brokers(10), partitions);

    assertThat(Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  /** Broker 3 has room but no smaller replica to swap, and broker 2 is already above the mean. */
  @Test
  void moveThatRequiresFurtherMovesIsSkipped() {
    long gb = 1L << 30;
    Layout layout =
        new Layout(
            brokers(3),
            List.of(
                partition(0, 0, 100 * gb, 1),
                partition(0, 1, 20 * gb, 1),
                partition(0, 2, 88 * gb, 2),
                partition(0, 3, 5 * gb, 2),
                partition(0, 4, 18 * gb, 3),
                partition(0, 5, 18 * gb, 3)));

    assertThat(Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  @Test
  void busyLeadersAreSpread() {
    List<Layout.Partition> partitions =
        IntStream.range(0, 20)
            .mapToObj(i -> {
              Layout.Partition p = partition(0, i, 0, 1 + i % 2, 2 - i % 2);
              long rate = i % 2 == 0 ? 10L << 20 : 1L << 20;
              return new Layout.Partition(
                  p.topic(), p.id(), p.replicas(), 2, Layout.Hold.FREE, 0, rate);
            })
            .toList();
    Layout layout = new Layout(brokers(2), partitions);

    List<Move> moves = Planner.plan(layout, ImbalanceTolerance.DEFAULT, ALL);

    assertThat(kinds(moves)).containsExactly(Reason.Code.SENT_BYTES_UNEVEN);
    assertThat(leaderCounts(after(layout, moves))).containsExactly(10, 10);
    assertThat(Planner.plan(after(layout, moves), ImbalanceTolerance.DEFAULT, ALL)).isEmpty();
  }

  @Test
  @Tag("slow")
  void skewedLeadersOf100000PartitionsAreBalancedInOnePlan() {
    // Each broker shares partitions only with its neighbors, and every second broker leads no
    // partitions.
    List<Layout.Partition> partitions = new ArrayList<>();
    for (int p = 0; p < 100_000; p++) {
      int first = 2 * (p % 5);
      partitions.add(
          partition(p / 1_000, p % 1_000, 0, 1 + first, 2 + first, 1 + (2 + first) % 10));
    }
    Layout layout = new Layout(brokers(10), partitions);

    assertThat(leaderCounts(after(layout, Planner.leaders(layout, true)))).containsOnly(10_000);
  }
}

package io.dure.controller.balancer;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.balance.BrokerDuty;
import io.dure.base.NodeId;
import io.dure.config.BalanceKeys;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests how the controller executes the planner's moves. The simulated brokers replicate and
 * respond immediately.
 */
class BalancerExecutorTest extends BalancedCluster {
  @Test
  void newBrokerReceivesFewReplicasAtATime() {
    create("t", 12);
    advanceTime(3_000);
    assertThat(noMovesInProgress()).isTrue();

    join(4);
    advanceTime(30_000);

    assertThat(noMovesInProgress()).isTrue();
    assertThat(replicaCounts(4)).containsExactly(9, 9, 9, 9);
    assertThat(leaderCounts(4)).containsExactly(3, 3, 3, 3);
    assertThat(maxConcurrentMoves).isEqualTo(2);
  }

  @Test
  void disabledBalancerReportsPlanWithoutExecutingIt() {
    create("t", 12);
    set(ConfigResource.ALL_BROKERS, BalanceKeys.BALANCE.key(), "false");
    join(4);
    advanceTime(10_000);

    assertThat(replicaCounts(4)).containsExactly(12, 12, 12, 0);
    CommandResult.Balance balance =
        (CommandResult.Balance) cluster.execute(new Command.DescribeBalance());
    assertThat(balance.enabled()).isFalse();
    assertThat(balance.moves()).hasSize(9);
    assertThat(balance.brokers()).containsEntry(node(4), BrokerDuty.OPEN);
    assertThat(balance.ongoing()).isEmpty();

    set(ConfigResource.ALL_BROKERS, BalanceKeys.BALANCE.key(), "true");
    advanceTime(30_000);
    assertThat(replicaCounts(4)).containsExactly(9, 9, 9, 9);
  }

  @Test
  void replicasOfDeadBrokerAreReassignedAfterGracePeriod() {
    join(4);
    create("t", 12);
    kill(4);
    advanceTime(4_000);
    assertThat(replicaCounts(4)[3]).isEqualTo(9);

    advanceTime(30_000);

    assertThat(noMovesInProgress()).isTrue();
    assertThat(replicaCounts(4)).containsExactly(12, 12, 12, 0);
    assertThat(leaderCounts(4)).containsExactly(4, 4, 4, 0);
    // The broker rejoins and receives its share of the replicas again.
    join(4);
    advanceTime(30_000);
    assertThat(replicaCounts(4)).containsExactly(9, 9, 9, 9);
  }

  @Test
  void shortOutageMovesNoReplicas() {
    join(4);
    create("t", 12);
    List<List<NodeId>> before = partitions().stream().map(PartitionImage::replicas).toList();
    kill(4);
    advanceTime(4_000);
    join(4);
    advanceTime(10_000);

    assertThat(partitions().stream().map(PartitionImage::replicas)).isEqualTo(before);
    assertThat(leaderCounts(4)).containsExactly(3, 3, 3, 3);
  }

  @Test
  void decommissionedBrokerIsEmptiedAndUnregisteredAfterStopping() {
    join(4);
    create("t", 12);

    list(BalanceKeys.DECOMMISSIONED.key(), 4);
    advanceTime(30_000);

    assertThat(replicaCounts(4)).containsExactly(12, 12, 12, 0);
    assertThat(leaderCounts(4)).containsExactly(4, 4, 4, 0);
    assertThat(cluster.image.broker(node(4))).isPresent();
    kill(4);
    advanceTime(2_000);
    assertThat(cluster.image.broker(node(4))).isEmpty();
    assertThat(cluster.image.isLeaving(node(4))).isFalse();
  }

  @Test
  void decommissionWithoutSpareBrokerReducesReplicaCount() {
    create("t", 6);
    list(BalanceKeys.DECOMMISSIONED.key(), 3);
    advanceTime(20_000);

    assertThat(replicaCounts(3)).containsExactly(6, 6, 0);
    assertThat(leaderCounts(3)).containsExactly(3, 3, 0);
    // The default replication factor still applies.
    join(4);
    advanceTime(20_000);
    assertThat(replicaCounts(4)).containsExactly(6, 6, 0, 6);
  }

  private void decommission(int broker) {
    list(BalanceKeys.DECOMMISSIONED.key(), broker);
    advanceTime(20_000);
    kill(broker);
    advanceTime(2_000);
    assertThat(cluster.image.broker(node(broker))).isEmpty();
  }

  @Test
  void requestedReplicationFactorIsRestoredWhenBrokersJoin() {
    join(4);
    cluster.create("four", 4, 4);
    cluster.create("three", 4, 3);
    advanceTime(200);

    decommission(4);
    assertThat(replicaCounts(3)).containsExactly(8, 8, 8);
    decommission(3);
    assertThat(replicaCounts(2)).containsExactly(8, 8);
    cluster.execute(
        new Command.CreatePartitions(
            List.of(new Command.Growth("three", 5, Optional.empty())), false));
    cluster.takeOver(1);

    join(5);
    advanceTime(20_000);
    assertThat(cluster.topic("four").partitions()).allMatch(p -> p.replicas().size() == 3);
    assertThat(cluster.topic("three").partitions()).allMatch(p -> p.replicas().size() == 3);
    join(6);
    advanceTime(20_000);
    assertThat(cluster.topic("four").partitions()).allMatch(p -> p.replicas().size() == 4);
    assertThat(cluster.topic("three").partitions()).allMatch(p -> p.replicas().size() == 3);
    assertThat(noMovesInProgress()).isTrue();
  }

  @Test
  void manualAssignmentRegainsLostReplicaAndKeepsOthers() {
    create("t", 1);
    cluster.execute(
        new Command.AlterReassignments(
            List.of(new Command.Reassignment("t", 0, Optional.of(nodes(3, 2, 1)))), true));
    advanceTime(2_000);
    decommission(3);
    assertThat(cluster.partition("t", 0).replicas()).isEqualTo(nodes(2, 1));

    join(4);
    advanceTime(20_000);

    assertThat(cluster.partition("t", 0).replicas()).isEqualTo(nodes(2, 1, 4));
  }

  @Test
  void reassignmentToFewerReplicasCancelsRestore() {
    cluster.create("t", 2, 3);
    advanceTime(200);
    decommission(3);

    cluster.execute(
        new Command.AlterReassignments(
            List.of(new Command.Reassignment("t", 0, Optional.of(nodes(2, 1)))), true));
    join(4);
    advanceTime(20_000);

    assertThat(cluster.partition("t", 0).replicas()).isEqualTo(nodes(2, 1));
    assertThat(cluster.partition("t", 1).replicas()).hasSize(3);
  }

  @Test
  void drainedBrokerLosesLeadershipAndKeepsReplicas() {
    create("t", 12);
    list(BalanceKeys.DRAINED.key(), 2);
    advanceTime(5_000);

    assertThat(replicaCounts(3)).containsExactly(12, 12, 12);
    assertThat(leaderCounts(3)[1]).isZero();
    create("u", 3);
    assertThat(leaderCounts(3)[1]).isZero();

    unlist(BalanceKeys.DRAINED.key(), 2);
    advanceTime(10_000);
    assertThat(leaderCounts(3)).containsExactly(5, 5, 5);
  }

  @Test
  void onlyDefaultReplicationFactorGrowsWithCluster() {
    cluster = TestCluster.of(1, SETTINGS);
    live.removeAll(List.of(2, 3));
    create("grows", 4);
    cluster.create("stays", 2, 1);
    advanceTime(200);

    join(2);
    advanceTime(5_000);
    // With two replicas, every write would need both.
    assertThat(cluster.partition("grows", 0).replicas()).hasSize(1);
    join(3);
    advanceTime(20_000);

    assertThat(cluster.topic("grows").partitions()).allMatch(p -> p.replicas().size() == 3);
    assertThat(cluster.topic("stays").partitions()).allMatch(p -> p.replicas().size() == 1);
    assertThat(noMovesInProgress()).isTrue();
    assertThat(leaderCounts(3)).containsExactly(2, 2, 2);
  }

  @Test
  void internalTopicsHaveThreeReplicasRegardlessOfDefault() {
    cluster = TestCluster.of(1, SETTINGS.withTopicDefaults(1, 1));
    live.removeAll(List.of(2, 3));
    create("__consumer_offsets", 4);
    create("t", 2);
    join(2);
    join(3);
    advanceTime(20_000);
    create("__transaction_state", 4);

    assertThat(cluster.topic("__consumer_offsets").partitions())
        .allMatch(p -> p.replicas().size() == 3);
    assertThat(cluster.topic("__transaction_state").partitions())
        .allMatch(p -> p.replicas().size() == 3);
    assertThat(cluster.topic("t").partitions()).allMatch(p -> p.replicas().size() == 1);
  }

  @Test
  void manualAssignmentIsNotRebalanced() {
    create("t", 4);
    var minimum = new Command.ConfigChange("min.insync.replicas", Command.Change.SET, "2");
    var alteration =
        new Command.Alteration(new Command.ConfigTarget.Topic("t"), false, List.of(minimum));
    cluster.execute(new Command.AlterConfigs(List.of(alteration), false));
    join(4);
    cluster.execute(
        new Command.AlterReassignments(
            List.of(new Command.Reassignment("t", 0, Optional.of(nodes(1, 2)))), true));
    advanceTime(30_000);

    assertThat(cluster.partition("t", 0).replicas()).isEqualTo(nodes(1, 2));
    assertThat(cluster.partition("t", 0).manuallyAssigned()).isTrue();
    assertThat(cluster.topic("t").usesDefaultReplicationFactor()).isFalse();
    assertThat(replicaCounts(4)).containsExactly(3, 3, 3, 2);
  }

  @Test
  void newControllerResumesRebalance() {
    create("t", 12);
    join(4);
    for (int i = 0; i < 20; i++) {
      advanceTime(700);
      cluster.takeOver(1 + i % 3);
    }
    advanceTime(20_000);

    assertThat(noMovesInProgress()).isTrue();
    assertThat(replicaCounts(4)).containsExactly(9, 9, 9, 9);
  }

  @Test
  void moveToPermanentlyFailedBrokerIsRedirected() {
    join(4);
    join(5);
    create("t", 1);
    // Broker 5 has stopped, but the controller has not detected it yet.
    live.remove((Integer) 5);
    cluster.execute(
        new Command.AlterReassignments(
            List.of(new Command.Reassignment("t", 0, Optional.of(nodes(1, 2, 5)))), true));
    advanceTime(2_000);
    assertThat(cluster.partition("t", 0).target()).contains(node(5));

    advanceTime(20_000);

    assertThat(noMovesInProgress()).isTrue();
    assertThat(cluster.partition("t", 0).replicas()).hasSize(3).doesNotContain(node(5));
  }

  @Test
  void controlledShutdownTransfersLeadershipFirst() {
    create("t", 12);
    advanceTime(1_000);
    cluster.step(new ControllerEvent.ShutdownRequested(node(2), cluster.incarnation(2)));
    advanceTime(100);

    assertThat(leaderCounts(3)[1]).isZero();
    assertThat(replicaCounts(3)).containsExactly(12, 12, 12);
    // After the restart, the broker is used as before.
    live.remove((Integer) 2);
    cluster.disconnect(2);
    join(2);
    advanceTime(5_000);
    assertThat(leaderCounts(3)).containsExactly(4, 4, 4);
  }

  // ---- disk usage and traffic ----

  private void advanceReportingLoads(long ms) {
    for (long until = cluster.nowMs + ms; cluster.nowMs < until; ) {
      partitions()
          .forEach(partition -> partition.leader().ifPresent(by -> reportLoad(partition, by)));
      advanceTime(2_000);
    }
  }

  /**
   * Sets up four brokers and two replicas per partition. The partitions on brokers 1 and 2 are
   * large.
   */
  private void createSkewedCluster() {
    join(4);
    List<Command.Assignment> placed = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      int first = i % 4 < 2 ? 1 + i % 2 : 3 + i % 2;
      placed.add(new Command.Assignment(i, nodes(first, first % 2 == 0 ? first - 1 : first + 1)));
    }
    cluster.create(new Command.NewTopic(cluster.freshId(), "t", -1, -1, placed, Map.of()));
    set(ConfigResource.ALL_BROKERS, BalanceKeys.BALANCE_PLACED.key(), "true");
    advanceTime(10_000);
    assertThat(replicaCounts(4)).containsExactly(8, 8, 8, 8);
    bytes = partition -> partition.id().index() % 4 < 2 ? 4 * GB : GB;
  }

  private long[] disks() {
    return IntStream.rangeClosed(1, 4)
        .mapToLong(b ->
            partitions().stream()
                .filter(p -> p.replicas().contains(node(b)))
                .mapToLong(bytes)
                .sum())
        .toArray();
  }

  private List<List<NodeId>> replicas() {
    return partitions().stream().map(PartitionImage::replicas).toList();
  }

  @Test
  @Tag("slow")
  void sustainedDiskSkewIsBalancedAndReplicaCountsStayEven() {
    createSkewedCluster();
    advanceReportingLoads(60_000);
    assertThat(disks()).containsExactly(32 * GB, 32 * GB, 8 * GB, 8 * GB);
    assertThat(describeBalance().moves()).isNotEmpty();
    assertThat(describeBalance().loads())
        .containsEntry(node(1), new CommandResult.BrokerLoad(32 * GB, 0));

    advanceReportingLoads(120_000);

    assertThat(noMovesInProgress()).isTrue();
    assertThat(replicaCounts(4)).containsExactly(8, 8, 8, 8);
    assertThat(leaderCounts(4)).containsExactly(4, 4, 4, 4);
    assertThat(LongStream.of(disks())).allMatch(disk -> disk <= 22 * GB);
    // At most two moves on each of four brokers, and each move involves two brokers.
    assertThat(maxConcurrentMoves).isLessThanOrEqualTo(4);
  }

  /** A rebalance that followed changing loads might never finish. */
  @Test
  @Tag("slow")
  void rebalanceInProgressUsesInitialLoads() {
    createSkewedCluster();
    advanceReportingLoads(180_000);
    List<List<NodeId>> undisturbed = replicas();
    cluster = TestCluster.of(3, SETTINGS);
    live.remove((Integer) 4);
    createSkewedCluster();
    completesCopies = false;
    for (int i = 0; i < 200 && noMovesInProgress(); i++) {
      advanceReportingLoads(2_000);
    }
    assertThat(noMovesInProgress()).isFalse();
    // A previously small partition is now the largest.
    bytes = partition -> partition.id().index() == 3 ? 90 * GB : GB;
    advanceReportingLoads(2_000);
    completesCopies = true;
    advanceReportingLoads(60_000);

    assertThat(replicas()).isEqualTo(undisturbed);
  }

  @Test
  @Tag("slow")
  void loadRebalanceIsFollowedByCooldown() {
    createSkewedCluster();
    advanceReportingLoads(180_000);
    List<List<NodeId>> evened = replicas();

    // The imbalance is the same as before, but with different sizes.
    bytes = partition -> evened.get(partition.id().index()).contains(node(1)) ? 8 * GB : GB;
    advanceReportingLoads(300_000);
    assertThat(replicas()).isEqualTo(evened);

    advanceReportingLoads(600_000);
    assertThat(disks()[0]).isLessThan(50 * GB);
    assertThat(replicaCounts(4)).containsExactly(8, 8, 8, 8);
  }

  @Test
  @Tag("slow")
  void newControllerWaitsForLoadReportsBeforeBalancingLoad() {
    createSkewedCluster();
    for (int i = 0; i < 6; i++) {
      advanceReportingLoads(60_000);
      cluster.takeOver(1 + i % 3);
    }
    // Three of four leaders report their loads.
    for (int i = 0; i < 100; i++) {
      partitions()
          .forEach(partition ->
              partition
                  .leader()
                  .filter(leader -> leader.value() != 3)
                  .ifPresent(leader -> reportLoad(partition, leader)));
      advanceTime(2_000);
    }

    assertThat(disks()).containsExactly(32 * GB, 32 * GB, 8 * GB, 8 * GB);
    assertThat(describeBalance().loads()).isEmpty();
    assertThat(describeBalance().moves()).isEmpty();
  }

  @Test
  @Tag("slow")
  void loadReportsFromNonLeadersAreIgnored() {
    createSkewedCluster();
    bytes = _ -> GB;
    advanceReportingLoads(60_000);
    bytes = partition -> partition.id().index() % 4 < 2 ? 100 * GB : GB;
    for (int i = 0; i < 100; i++) {
      for (PartitionImage partition : partitions()) {
        IntStream.rangeClosed(1, 4)
            .filter(b -> !partition.leader().equals(Optional.of(node(b))))
            .forEach(b -> reportLoad(partition, node(b)));
      }
      advanceTime(2_000);
    }

    assertThat(noMovesInProgress()).isTrue();
    assertThat(describeBalance().moves()).isEmpty();
    assertThat(describeBalance().loads())
        .containsEntry(node(1), new CommandResult.BrokerLoad(8 * GB, 0));
  }

  /** Sizes and rates fluctuate constantly, and once a minute one broker is briefly busy. */
  @Test
  @Tag("slow")
  void transientLoadMovesNoReplicas() {
    join(4);
    create("t", 24);
    advanceReportingLoads(30_000);
    List<List<NodeId>> before = replicas();
    Random random = new Random(5);
    bytes = _ -> GB + (long) (random.nextDouble() * GB / 5);
    for (int i = 0; i < 20; i++) {
      rates = _ -> (8L << 20) + (long) (random.nextDouble() * (2L << 20));
      advanceReportingLoads(56_000);
      Optional<NodeId> busy = Optional.of(node(1 + i % 4));
      rates = partition -> partition.leader().equals(busy) ? 99L << 20 : 1L << 20;
      advanceReportingLoads(4_000);
    }

    assertThat(replicas()).isEqualTo(before);
  }

  @Test
  @Tag("slow")
  void busyLeadersAreSwappedWithIdleLeaders() {
    create("t", 12);
    rates = partition -> partition.id().index() % 3 == 0 ? 30L << 20 : 1L << 20;
    advanceReportingLoads(380_000);

    assertThat(leaderCounts(3)).containsExactly(4, 4, 4);
    for (int b = 1; b <= 3; b++) {
      Optional<NodeId> broker = Optional.of(node(b));
      assertThat(
              partitions().stream()
                  .filter(partition -> partition.leader().equals(broker))
                  .mapToLong(rates)
                  .sum())
          .isLessThanOrEqualTo(70L << 20);
    }
  }

  @Test
  void invalidBalancerSettingsAreRejected() {
    for (Map.Entry<ConfigResource, String> wrong :
        List.of(
            Map.entry(ConfigResource.ALL_BROKERS, BalanceKeys.DRAINED.key()),
            Map.entry(ConfigResource.broker(node(1)), BalanceKeys.BALANCE.key()))) {
      CommandResult.ConfigsAltered response =
          (CommandResult.ConfigsAltered)
              cluster.execute(
                  new Command.AlterConfigs(
                      List.of(
                          new Command.Alteration(
                              new Command.ConfigTarget.Of(wrong.getKey()),
                              false,
                              List.of(
                                  new Command.ConfigChange(
                                      wrong.getValue(),
                                      Command.Change.SET,
                                      wrong.getValue().equals(BalanceKeys.DRAINED.key())
                                          ? "1,77"
                                          : "false")))),
                      false));
      assertThat(response.resources().getFirst().isDone()).isFalse();
    }
    assertThat(cluster.log).noneMatch(MetadataRecord.ConfigChanged.class::isInstance);
  }
}

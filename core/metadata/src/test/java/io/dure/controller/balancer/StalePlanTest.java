package io.dure.controller.balancer;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.controller.TestCluster;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.metadata.MetadataRecord;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests changes that occur while a plan is being computed. */
class StalePlanTest {
  private final TestCluster cluster =
      TestCluster.of(3, ControllerSettings.DEFAULTS.withBalance(BalanceSettings.of(5_000, 4, 500)));
  private final ArrayDeque<ControllerEffect.Compute> running = new ArrayDeque<>();

  private void planForFourthBroker() {
    cluster.create("t", 12, 3);
    cluster.register(4);
    cluster.planner = running::add;
    cluster.advanceTime(3_000, 1, 2, 3, 4);
    assertThat(running).as("one plan at a time").hasSize(1);
  }

  /** Completes the oldest computation, and returns the records that its result appends. */
  private List<MetadataRecord> complete() {
    int before = cluster.log.size();
    cluster.step(running.remove().work().get());
    return List.copyOf(cluster.log.subList(before, cluster.log.size()));
  }

  @Test
  void unrelatedChangesDoNotInvalidatePlan() {
    planForFourthBroker();
    cluster.create("u", 3, 3);
    cluster.register(5);

    assertThat(complete()).hasSize(4).allMatch(MetadataRecord.TargetSet.class::isInstance);
  }

  @Test
  void planDoesNotOverrideLaterManualReassignment() {
    planForFourthBroker();
    cluster.execute(
        new Command.AlterReassignments(
            IntStream.range(0, 12)
                .mapToObj(i -> new Command.Reassignment("t", i, Optional.of(nodes(3, 2, 1))))
                .toList(),
            true));

    assertThat(complete()).isEmpty();
  }

  @Test
  void planDoesNotMoveReplicasToBrokerThatWasDrained() {
    planForFourthBroker();
    cluster.setForAllBrokers("brokers.drained", "4");

    assertThat(complete()).isEmpty();
  }

  @Test
  void planDoesNotMoveReplicasToBrokerThatChangedItsRack() {
    planForFourthBroker();
    cluster.disconnect(4);
    cluster.register(4, "other");

    assertThat(complete()).isEmpty();
  }

  @Test
  void planIsDiscardedAfterBalancerWasDisabled() {
    planForFourthBroker();
    cluster.setForAllBrokers("balance.enable", "false");

    assertThat(complete()).isEmpty();
  }

  @Test
  void planIsDiscardedAfterLeaderRacksChanged() {
    cluster.create("t", 12, 3);
    cluster.register(4, "a");
    cluster.planner = running::add;
    cluster.advanceTime(3_000, 1, 2, 3, 4);
    cluster.setForAllBrokers("leader.racks", "a");

    assertThat(complete()).isEmpty();
  }

  @Test
  void planSkipsErasedTopic() {
    planForFourthBroker();
    cluster.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ByName("t"))));
    cluster.purgeDeletedTopics();

    assertThat(complete()).isEmpty();
  }

  @Test
  void planDoesNotDropReplicasAfterSpareBrokerJoined() {
    planWithoutThirdBroker();
    cluster.register(4);

    assertThat(complete()).isEmpty();
    assertThat(complete()).isEmpty();
  }

  @Test
  void planDropsReplicasIfNoSpareBrokerJoined() {
    planWithoutThirdBroker();
    complete();
    complete();

    assertThat(cluster.partition("t", 0).target()).hasSameElementsAs(nodes(1, 2));
  }

  private void planWithoutThirdBroker() {
    cluster.create("t", 12, 3);
    cluster.setForAllBrokers("brokers.decommissioned", "3");
    cluster.planner = running::add;
    cluster.advanceTime(3_000, 1, 2, 3);
    assertThat(running).as("one plan of moves and one of interim leaders").hasSize(2);
  }

  /** The controllers of one node share its memory accounts, which the plan must not charge. */
  @Test
  void resultForEarlierControllerIsIgnored() {
    int earlierEpoch = cluster.controllerEpoch;
    cluster.takeOver(1);

    cluster.step(
        new ControllerEvent.Computed(
            earlierEpoch,
            () -> {
              throw new AssertionError("the deposed controller has continued");
            }));
  }

  @Test
  void commandsDuringDryRunShareNextDryRun() {
    cluster.planner = running::add;
    cluster.step(new ControllerEvent.CommandReceived(-1, new Command.DescribeBalance(), 0));
    cluster.register(4);
    cluster.step(new ControllerEvent.CommandReceived(-2, new Command.DescribeBalance(), 0));
    cluster.step(new ControllerEvent.CommandReceived(-3, new Command.DescribeBalance(), 0));

    complete();
    assertThat(cluster.responses).containsOnlyKeys(-1L);
    complete();

    assertThat(running).isEmpty();
    assertThat(cluster.responses).containsOnlyKeys(-1L, -2L, -3L);
    assertThat(((CommandResult.Balance) cluster.responses.get(-2L)).brokers()).containsKey(node(4));
  }
}

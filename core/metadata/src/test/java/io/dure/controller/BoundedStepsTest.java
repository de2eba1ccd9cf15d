package io.dure.controller;

import static io.dure.controller.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.TopicKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the controller spreads work over steps, with a budget of a few dozen records. */
class BoundedStepsTest {
  private static final int WORK_PER_STEP = 2_000;
  private static final ControllerSettings SETTINGS = withWorkPerStep(ControllerSettings.DEFAULTS);

  private final TestCluster cluster = TestCluster.of(3, SETTINGS);

  private static ControllerSettings withWorkPerStep(ControllerSettings of) {
    return new ControllerSettings(
        of.brokerTimeoutMs(),
        of.maxTimeoutDoublings(),
        of.fenceResendMs(),
        of.leaderLostAfterMs(),
        of.preferredLeaderDelayMs(),
        of.preferredLeaderIntervalMs(),
        of.defaultPartitions(),
        of.defaultReplicationFactor(),
        of.staticDefaults(),
        of.maxPartitionsPerRequest(),
        of.maxPartitions(),
        of.maxRecordsPerBatch(),
        WORK_PER_STEP,
        of.balance(),
        of.groups(),
        of.uncleanRestartWaitMs(),
        Optional.empty(),
        of.initialDureVersion());
  }

  @Test
  @Tag("slow")
  void noStepOfAnyScenarioExceedsTheBudget() {
    var costs = LargeClusterScenarios.run(SETTINGS, 7, 1_400, 10, 300);
    // A topic is one atomic batch.
    costs.remove(LargeClusterScenarios.LARGEST_TOPIC);

    assertThat(costs)
        .allSatisfy((scenario, cost) -> {
          assertThat(cost.records()).as(scenario).isLessThan(150);
          assertThat(cost.fences()).as(scenario).isLessThan(400);
        });
  }

  @Test
  void largeTopicIsOneBatchButMostOfItsLeadersFollow() {
    var topic = new Command.NewTopic(cluster.freshId(), "t", 3_000, 3, List.of(), Map.of());

    cluster.stepOnce(
        new ControllerEvent.CommandReceived(
            -1, new Command.CreateTopics(List.of(topic), false), 0));
    assertThat(cluster.image.partitionCount()).isEqualTo(3_000);
    assertThat(ledPartitions()).isEqualTo(SETTINGS.maxRecordsPerBatch());

    cluster.step(new ControllerEvent.Resumed());
    assertThat(ledPartitions()).isEqualTo(3_000);
  }

  private long ledPartitions() {
    return cluster.image.topic("t").orElseThrow().partitions().stream()
        .filter(partition -> partition.leader().isPresent())
        .count();
  }

  @Test
  void smallFailoverNeedsNoFurtherStep() {
    cluster.create("t", 30, 3);
    cluster.step(new ControllerEvent.Tick(cluster.nowMs));

    cluster.stepOnce(new ControllerEvent.BrokerGone(node(2)));

    assertThat(cluster.controller.hasBacklog()).isFalse();
    assertThat(cluster.fences).hasSize(2);
  }

  @Test
  void eventsBetweenTwoResumptionsShareOneBudget() {
    cluster.create("t", 3_000, 3);
    cluster.step(new ControllerEvent.Tick(cluster.nowMs));
    cluster.stepOnce(new ControllerEvent.BrokerGone(node(2)));
    cluster.fences.clear();

    cluster.stepOnce(new ControllerEvent.BrokerGone(node(3)));

    assertThat(cluster.fences.size()).isZero();
    assertThat(cluster.controller.hasBacklog()).isTrue();
  }

  @Test
  void longCommandDoesNotDelayAFailover() {
    cluster.create("t", 3, 3);
    List<Command.NewTopic> topics =
        IntStream.range(0, 100)
            .mapToObj(
                i -> new Command.NewTopic(cluster.freshId(), "u" + i, 1, 1, List.of(), Map.of()))
            .toList();
    cluster.stepOnce(
        new ControllerEvent.CommandReceived(-1, new Command.CreateTopics(topics, false), 0));
    cluster.stepOnce(new ControllerEvent.BrokerGone(node(2)));

    cluster.stepOnce(new ControllerEvent.Resumed());

    assertThat(cluster.fences).isNotEmpty();
    assertThat(cluster.image.topics().size()).isLessThan(20);
  }

  @Test
  void longFailoverDoesNotDelayACommand() {
    cluster.create("t", 3_000, 3);
    cluster.stepOnce(new ControllerEvent.BrokerGone(node(2)));
    cluster.stepOnce(new ControllerEvent.CommandReceived(-1, new Command.AllocateProducerIds(), 0));

    cluster.stepOnce(new ControllerEvent.Resumed());
    cluster.stepOnce(new ControllerEvent.Resumed());

    assertThat(cluster.responses).containsKey(-1L);
    assertThat(cluster.controller.hasBacklog()).isTrue();
  }

  @Test
  void resumedScanSkipsATopicThatWasErasedMeanwhile() {
    var erasedAtOnce = Map.of(TopicKeys.RESTORE_WINDOW_MS.key(), Optional.of("0"));
    cluster.create(new Command.NewTopic(cluster.freshId(), "t", 3_000, 3, List.of(), erasedAtOnce));
    cluster.stepOnce(new ControllerEvent.BrokerGone(node(2)));

    cluster.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ByName("t"))));

    assertThat(cluster.image.partitionCount()).isZero();
    assertThat(cluster.fences.stream().mapToInt(fence -> fence.fences().size()).sum())
        .isLessThan(500);
  }

  @Test
  void newControllerHoldsEventsUntilItHasIndexedTheImage() {
    cluster.create("t.1", 3_000, 3);
    cluster.create("u.1", 1, 3);
    cluster.controller = new Controller(node(1), SETTINGS, MemoryBudgets.ofHeap(Long.MAX_VALUE));
    cluster.stepOnce(
        new ControllerEvent.Activated(
            ++cluster.controllerEpoch,
            cluster.image,
            Set.of(node(1)),
            TestCluster.CLUSTER_ID,
            cluster.nowMs));
    assertThat(cluster.controller.hasBacklog()).isTrue();

    assertThat(cluster.create("u_1", 1, 3).result().message().orElseThrow()).contains("collides");
  }
}

package io.dure.controller.election;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that leaders stay evenly distributed while a broker is offline. */
class InterimLeadersTest {
  private TestCluster cluster = TestCluster.of(3);
  private SimulatedReplicas replicas = new SimulatedReplicas(cluster);

  private List<PartitionImage> partitions() {
    return cluster.image.topics().stream().flatMap(t -> t.partitions().stream()).toList();
  }

  /** Returns the number of partitions that each of the given brokers leads. */
  private List<Long> leaderCounts(Integer... brokers) {
    return List.of(brokers).stream()
        .map(id ->
            partitions().stream()
                .filter(partition -> partition.leader().filter(node(id)::equals).isPresent())
                .count())
        .toList();
  }

  private static long spread(List<Long> leaderCounts) {
    var range = leaderCounts.stream().mapToLong(Long::longValue).summaryStatistics();
    return range.getMax() - range.getMin();
  }

  @Test
  void failoverDistributesLeadersEvenly() {
    cluster.create("t", 60, 3);
    replicas.run(200, 1, 2, 3);
    cluster.disconnect(2);
    replicas.run(200, 1, 3);

    assertThat(leaderCounts(1, 3)).containsExactly(30L, 30L);
  }

  @Test
  void leadershipReturnsAfterBrokerRestart() {
    cluster.create("t", 60, 3);
    replicas.run(200, 1, 2, 3);
    cluster.disconnect(2);
    replicas.run(20_000, 1, 3);
    assertThat(leaderCounts(1, 3)).containsExactly(30L, 30L);
    cluster.register(2);
    replicas.run(10_000, 1, 2, 3);

    assertThat(leaderCounts(1, 2, 3)).containsExactly(20L, 20L, 20L);
    assertThat(partitions())
        .allMatch(p -> p.leader().equals(List.of(p.firstReplica()).stream().findFirst()));
  }

  /**
   * A replica that could not lead a partition is not retried for 30 s, but its broker may lead
   * other partitions.
   */
  @Test
  void brokerThatCannotLeadSomePartitionsReceivesOthers() {
    cluster.create("t", 12, 3);
    replicas.run(200, 1, 2, 3);
    for (PartitionImage partition : partitions()) {
      if (partition.leader().filter(node(2)::equals).isPresent()) {
        cluster.step(
            new ControllerEvent.CannotLeadReported(node(2), partition.id(), partition.epoch()));
      }
    }
    replicas.run(200, 1, 2, 3);
    assertThat(leaderCounts(2)).containsExactly(0L);

    List<PartitionImage> orphans =
        partitions().stream().filter(p -> p.leader().filter(node(3)::equals).isPresent()).toList();
    cluster.disconnect(3);
    orphans.forEach(p -> cluster.respondToFence(1, p.id(), p.epoch() + 1, p.epoch(), 11));
    orphans.forEach(p -> cluster.respondToFence(2, p.id(), p.epoch() + 1, p.epoch(), 10));
    assertThat(leaderCounts(1, 2)).containsExactly(12L, 0L);

    replicas.run(10_000, 1, 2);
    assertThat(leaderCounts(1, 2)).containsExactly(6L, 6L);
  }

  /**
   * Under load, one follower may be ahead of the other and therefore be the only eligible leader.
   */
  @Test
  void imbalanceAfterFailoverIsCorrectedWithinSeconds() {
    cluster.create("t", 60, 3);
    replicas.run(200, 1, 2, 3);
    List<PartitionId> orphans =
        partitions().stream()
            .filter(p -> p.leader().filter(node(2)::equals).isPresent())
            .map(PartitionImage::id)
            .toList();
    cluster.disconnect(2);
    orphans.forEach(id -> cluster.respondToFence(1, id, 1, 0, 11));
    orphans.forEach(id -> cluster.respondToFence(3, id, 1, 0, 10));
    assertThat(leaderCounts(1, 3)).containsExactly(40L, 20L);

    replicas.run(5_000, 1, 3);
    assertThat(leaderCounts(1, 3)).containsExactly(30L, 30L);
  }

  /**
   * Only some brokers have replicas of the dead broker's partitions, so they must transfer other
   * leaderships to the remaining brokers.
   */
  @Test
  void allLiveBrokersShareLeadershipOfFailedBroker() {
    cluster = TestCluster.of(5);
    replicas = new SimulatedReplicas(cluster);
    cluster.create("t", 53, 3);
    cluster.create("u", 20, 3);
    replicas.run(200, 1, 2, 3, 4, 5);
    cluster.disconnect(3);
    replicas.run(10_000, 1, 2, 4, 5);
    assertThat(spread(leaderCounts(1, 2, 4, 5))).isLessThanOrEqualTo(1);

    int epochs = partitions().stream().mapToInt(PartitionImage::epoch).sum();
    replicas.run(60_000, 1, 2, 4, 5);
    assertThat(partitions().stream().mapToInt(PartitionImage::epoch).sum())
        .as("no further leader changes")
        .isEqualTo(epochs);

    cluster.register(3);
    replicas.run(10_000, 1, 2, 3, 4, 5);
    assertThat(spread(leaderCounts(1, 2, 3, 4, 5))).isLessThanOrEqualTo(1);
  }

  @Test
  void leadersStayBalancedAcrossFailuresAndRestarts() {
    cluster = TestCluster.of(5);
    replicas = new SimulatedReplicas(cluster);
    cluster.create("t", 47, 3);
    var live = new ArrayList<>(IntStream.rangeClosed(1, 5).boxed().toList());
    replicas.run(200, live.toArray(Integer[]::new));
    for (int step : new int[] {-2, -5, 2, -3, 5, 3}) {
      if (step < 0) {
        live.remove((Integer) (-step));
        cluster.disconnect(-step);
      } else {
        live.add(step);
        cluster.register(step);
      }
      Integer[] now = live.toArray(Integer[]::new);
      replicas.run(10_000, now);
      assertThat(spread(leaderCounts(now))).as("live brokers: %s", live).isLessThanOrEqualTo(1);
    }
  }

  /** The balancer has yet to change the preferred leaders when a follower fails. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leadersStayBalancedWhileReassignmentWaitsForBroker(boolean hasStarted) {
    var first = new Command.Assignment(0, nodes(1, 2, 3));
    var second = new Command.Assignment(1, nodes(1, 2, 3));
    cluster.create(
        new Command.NewTopic(cluster.freshId(), "t", -1, -1, List.of(first, second), Map.of()));
    for (PartitionImage each : partitions()) {
      cluster.configure(new MetadataRecord.ManuallyAssigned(each.id(), false));
    }
    cluster.disconnect(3);
    if (hasStarted) {
      cluster.configure(
          new MetadataRecord.TargetSet(cluster.partition("t", 0).id(), nodes(2, 3, 1)));
    }
    replicas.run(10_000, 1, 2);

    assertThat(leaderCounts(1, 2)).containsExactly(1L, 1L);
  }
}

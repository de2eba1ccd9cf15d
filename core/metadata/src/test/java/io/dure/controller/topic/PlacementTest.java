package io.dure.controller.topic;

import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.balance.BrokerDuty;
import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Layout;
import io.dure.balance.Move;
import io.dure.balance.Planner;
import io.dure.balance.Reason;
import io.dure.base.LeaderRacks;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.state.BrokerLoads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how the leaders and replicas of new partitions are distributed. */
class PlacementTest {
  private static List<List<NodeId>> place(
      List<NodeId> brokers, BrokerLoads loads, int partitions, int replicationFactor) {
    List<List<NodeId>> placed =
        new Placement(brokers, loads, List.of(), Map.of(), LeaderRacks.NONE, _ -> false)
            .place(partitions, replicationFactor);
    placed.forEach(loads::add);
    return placed;
  }

  private static int spread(Collection<NodeId> brokers, ToIntFunction<NodeId> load) {
    return brokers.stream().mapToInt(load).max().orElse(0)
        - brokers.stream().mapToInt(load).min().orElse(0);
  }

  private static List<NodeId> brokers(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList();
  }

  @Test
  void partitionsAreAssignedRoundRobin() {
    BrokerLoads loads = new BrokerLoads();

    assertThat(place(nodes(1, 2, 3), loads, 6, 3))
        .containsExactly(
            nodes(1, 2, 3),
            nodes(2, 3, 1),
            nodes(3, 1, 2),
            nodes(1, 2, 3),
            nodes(2, 3, 1),
            nodes(3, 1, 2));
    for (NodeId node : nodes(1, 2, 3)) {
      assertThat(loads.leaders(node)).isEqualTo(2);
      assertThat(loads.replicaCount(node) - loads.leaders(node)).isEqualTo(4);
    }
  }

  @Test
  void singlePartitionTopicsAreAssignedRoundRobin() {
    BrokerLoads loads = new BrokerLoads();

    assertThat(place(nodes(1, 2, 3), loads, 1, 3)).containsExactly(nodes(1, 2, 3));
    assertThat(place(nodes(1, 2, 3), loads, 1, 3)).containsExactly(nodes(2, 3, 1));
    assertThat(place(nodes(1, 2, 3), loads, 1, 3)).containsExactly(nodes(3, 1, 2));
    assertThat(place(nodes(1, 2, 3), loads, 1, 3)).containsExactly(nodes(1, 2, 3));
  }

  @Test
  void addedPartitionsContinueRotation() {
    BrokerLoads loads = new BrokerLoads();
    List<List<NodeId>> first = place(nodes(1, 2, 3), loads, 2, 3);

    assertThat(
            new Placement(nodes(1, 2, 3), loads, first, Map.of(), LeaderRacks.NONE, _ -> false)
                .place(2, 3))
        .containsExactly(nodes(3, 1, 2), nodes(1, 2, 3));
  }

  @Test
  void newTopicsFillEmptyBrokerWithoutSkewingAnyTopic() {
    BrokerLoads loads = new BrokerLoads();
    place(nodes(1, 2, 3), loads, 20, 3);

    List<List<NodeId>> topic = place(brokers(4), loads, 4, 3);
    assertThat(topic).extracting(List::getFirst).containsExactlyInAnyOrderElementsOf(brokers(4));

    for (int i = 0; i < 80; i++) {
      place(brokers(4), loads, 1, 3);
    }
    assertThat(spread(brokers(4), loads::leaders)).isLessThanOrEqualTo(1);
    assertThat(spread(brokers(4), loads::replicaCount)).isLessThanOrEqualTo(3);
  }

  /**
   * With random topics, brokers differ by at most one leader and one replica, per topic and
   * overall.
   */
  @Test
  void loadStaysBalancedAcrossRandomTopics() {
    for (long seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      List<NodeId> brokers = brokers(1 + random.nextInt(9));
      BrokerLoads loads = new BrokerLoads();
      int topics = 1 + random.nextInt(60);
      boolean single = random.nextBoolean();
      int replicationFactor = 1 + random.nextInt(Math.min(5, brokers.size()));
      for (int i = 0; i < topics; i++) {
        int partitions = single ? 1 : 1 + random.nextInt(20);
        BrokerLoads topic = new BrokerLoads();
        for (List<NodeId> replicas : place(brokers, loads, partitions, replicationFactor)) {
          assertThat(new HashSet<>(replicas)).hasSize(replicationFactor);
          topic.add(replicas);
        }
        assertThat(spread(brokers, topic::leaders)).as("seed %d", seed).isLessThanOrEqualTo(1);
        assertThat(spread(brokers, topic::replicaCount)).as("seed %d", seed).isLessThanOrEqualTo(1);
      }
      assertThat(spread(brokers, loads::leaders)).as("seed %d", seed).isLessThanOrEqualTo(1);
      assertThat(spread(brokers, loads::replicaCount)).as("seed %d", seed).isLessThanOrEqualTo(1);
    }
  }

  @Test
  void placementIsDeterministic() {
    List<List<List<NodeId>>> runs = new ArrayList<>();
    for (int run = 0; run < 2; run++) {
      runs.add(place(brokers(7), new BrokerLoads(), 100, 3));
    }
    assertThat(runs.get(0)).isEqualTo(runs.get(1));
  }

  @Test
  void replicasUseDistinctRacksWhenPossible() {
    Map<NodeId, String> racks = new HashMap<>();
    List<NodeId> six = IntStream.rangeClosed(1, 6).mapToObj(NodeId::new).toList();
    six.forEach(node -> racks.put(node, "r" + (node.value() + 1) / 2));
    List<List<NodeId>> placed =
        new Placement(six, new BrokerLoads(), List.of(), racks, LeaderRacks.NONE, _ -> true)
            .place(12, 3);

    assertThat(placed).allMatch(each -> each.stream().map(racks::get).distinct().count() == 3);
    for (NodeId node : six) {
      assertThat(placed.stream().filter(each -> each.contains(node)).count()).isEqualTo(6);
      assertThat(placed.stream().filter(each -> each.getFirst().equals(node))).hasSize(2);
    }
    // With fewer racks than replicas, each partition still gets the requested number of brokers.
    six.forEach(node -> racks.put(node, "r" + node.value() % 2));
    assertThat(
            new Placement(six, new BrokerLoads(), List.of(), racks, LeaderRacks.NONE, _ -> true)
                .place(4, 3))
        .allMatch(each -> each.stream().distinct().count() == 3)
        .allMatch(each -> each.stream().map(racks::get).distinct().count() == 2);
  }

  @Test
  void balancerLeavesNewPartitionsInPlace() {
    int changed = 0;
    int placedPartitions = 0;
    for (long seed = 0; seed < 100; seed++) {
      var random = new SplittableRandom(seed);
      List<NodeId> nodes = brokers(random.nextInt(3, 10));
      Map<NodeId, String> racks = new HashMap<>();
      if (random.nextBoolean()) {
        nodes.forEach(it -> racks.put(it, "r" + it.value() % 3));
      }
      boolean hasUnequalRacks = racks.size() % 3 != 0;
      var brokers =
          nodes.stream()
              .map(it ->
                  new Layout.Broker(it, Optional.ofNullable(racks.get(it)), BrokerDuty.OPEN, 0))
              .toList();
      Map<PartitionId, List<NodeId>> all = new LinkedHashMap<>();
      for (int topic = 0; topic < 10; topic++) {
        var loads = new BrokerLoads();
        all.values().forEach(loads::add);
        var id = new TopicId(new UUID(1, topic));
        var placed =
            new Placement(nodes, loads, List.of(), racks, LeaderRacks.NONE, _ -> true)
                .place(random.nextInt(1, 20), random.nextInt(1, 4));
        var own = new BrokerLoads();
        for (int i = 0; i < placed.size(); i++) {
          all.put(new PartitionId(id, i), placed.get(i));
          own.add(placed.get(i));
        }
        if (!hasUnequalRacks) {
          assertThat(spread(nodes, own::replicaCount)).as("seed %d", seed).isLessThanOrEqualTo(1);
          assertThat(spread(nodes, own::leaders)).as("seed %d", seed).isLessThanOrEqualTo(1);
        }
        var partitions =
            all.entrySet().stream()
                .map(it ->
                    new Layout.Partition(
                        "t", it.getKey(), it.getValue(), 1, Layout.Hold.FREE, 0, 0))
                .toList();
        for (Move move :
            Planner.plan(new Layout(brokers, partitions), ImbalanceTolerance.DEFAULT, 1_000)) {
          all.put(move.partition(), move.to());
          // An exchange repairs an older topic, and may use any partition of the new one.
          if (move.partition().topic().equals(id)) {
            boolean isExchange =
                move.reasons().stream().allMatch(it -> it.code() == Reason.Code.TOPIC_EXCHANGE);
            assertThat(hasUnequalRacks || isExchange).as("%s", move).isTrue();
            changed++;
          }
        }
        placedPartitions += placed.size();
      }
    }
    assertThat(changed).isLessThan(placedPartitions / 50);
  }
}

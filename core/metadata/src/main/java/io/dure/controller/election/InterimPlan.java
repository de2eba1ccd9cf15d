package io.dure.controller.election;

import io.dure.balance.BrokerDuty;
import io.dure.balance.Layout;
import io.dure.balance.Move;
import io.dure.balance.Planner;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One choice of {@link InterimLeaders}. It shares no mutable state with the controller, and is
 * computed off the event loop.
 *
 * <p>Each plan starts from the current leaders. A change either improves the balance, or keeps it
 * and returns one more partition to its preferred leader. The changes therefore terminate, and no
 * plan has to be stored.
 */
final class InterimPlan {
  private final ClusterImage image;
  private final Set<NodeId> eligible;
  private final Map<PartitionId, List<NodeId>> stuck;
  private final boolean balancerEnabled;
  private final Map<PartitionId, NodeId> moves = new HashMap<>();

  /**
   * A partition with a live leader, and its leader candidates: the current leader, then the other
   * in-sync replicas that have not recently failed to lead it.
   */
  private record LedPartition(String topic, PartitionImage partition, List<NodeId> candidates) {}

  /**
   * @param eligible the brokers that can lead
   * @param stuck the replicas that have recently failed to lead
   */
  InterimPlan(
      ClusterImage image,
      Set<NodeId> eligible,
      Map<PartitionId, List<NodeId>> stuck,
      boolean balancerEnabled) {
    this.image = image;
    this.eligible = eligible;
    this.stuck = stuck;
    this.balancerEnabled = balancerEnabled;
  }

  /** Returns the new leader of each partition whose leader should change. */
  Map<PartitionId, NodeId> compute() {
    List<LedPartition> all = ledPartitions();
    moveOffIneligibleBrokers(all);
    restorePreferredLeaders(all);
    balance(
        all, true, partition -> !eligible.contains(image.preferredLeader(partition.replicas())));
    if (balancerEnabled) {
      balance(all, false, partition -> !partition.manuallyAssigned());
    }
    all.forEach(each -> moves.remove(each.partition().id(), each.candidates().getFirst()));
    return moves;
  }

  private List<LedPartition> ledPartitions() {
    var all = new ArrayList<LedPartition>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        Optional<NodeId> leader = partition.leader().filter(image::isLive);
        if (leader.isPresent()) {
          var candidates = new ArrayList<>(List.of(leader.get()));
          partition.replicas().stream()
              .filter(node -> !node.equals(leader.get()))
              .filter(node -> eligible.contains(node) && partition.inSync().contains(node))
              .filter(node -> !stuck.getOrDefault(partition.id(), List.of()).contains(node))
              .forEach(candidates::add);
          all.add(new LedPartition(topic.name(), partition, candidates));
        }
      }
    }
    return all;
  }

  private NodeId leaderOf(LedPartition each) {
    return moves.getOrDefault(each.partition().id(), each.candidates().getFirst());
  }

  /** Moves leadership away from live brokers that should not lead. */
  private void moveOffIneligibleBrokers(List<LedPartition> all) {
    Map<NodeId, Integer> leaderCounts = leaderCounts(all);
    for (LedPartition each : all) {
      NodeId leader = leaderOf(each);
      if (!eligible.contains(leader)) {
        each.candidates().stream()
            .skip(1)
            .min(
                Comparator.comparingInt(image::leaderRank)
                    .thenComparing(node -> leaderCounts.getOrDefault(node, 0)))
            .ifPresent(next -> move(each, leader, next, leaderCounts));
      }
    }
  }

  private Map<NodeId, Integer> leaderCounts(List<LedPartition> all) {
    var leaderCounts = new HashMap<NodeId, Integer>();
    all.forEach(each -> leaderCounts.merge(leaderOf(each), 1, Integer::sum));
    return leaderCounts;
  }

  private void move(LedPartition each, NodeId from, NodeId to, Map<NodeId, Integer> leaderCounts) {
    moves.put(each.partition().id(), to);
    leaderCounts.merge(from, -1, Integer::sum);
    leaderCounts.merge(to, 1, Integer::sum);
  }

  private void restorePreferredLeaders(List<LedPartition> all) {
    Map<NodeId, Integer> leaderCounts = leaderCounts(all);
    for (LedPartition each : all) {
      NodeId leader = leaderOf(each);
      NodeId preferred = image.preferredLeader(each.partition().replicas());
      if (!leader.equals(preferred)
          && eligible.contains(preferred)
          && each.candidates().contains(preferred)
          && leaderCounts.getOrDefault(leader, 0) > leaderCounts.getOrDefault(preferred, 0)) {
        move(each, leader, preferred, leaderCounts);
      }
    }
  }

  private void balance(List<LedPartition> all, boolean eachTopic, Predicate<PartitionImage> free) {
    var brokers = new ArrayList<Layout.Broker>();
    for (BrokerImage broker : image.brokers()) {
      BrokerDuty brokerDuty =
          eligible.contains(broker.node()) ? BrokerDuty.OPEN : BrokerDuty.ABSENT;
      brokers.add(
          new Layout.Broker(
              broker.node(), Optional.empty(), brokerDuty, image.leaderRank(broker.node())));
    }
    var partitions = new ArrayList<Layout.Partition>();
    for (LedPartition each : all) {
      NodeId leader = leaderOf(each);
      var candidates = new ArrayList<>(each.candidates());
      candidates.remove(leader);
      candidates.addFirst(leader);
      partitions.add(
          new Layout.Partition(
              each.topic(),
              each.partition().id(),
              candidates,
              candidates.size(),
              free.test(each.partition()) ? Layout.Hold.FREE : Layout.Hold.PINNED,
              0,
              0));
    }
    for (Move move : Planner.leaders(new Layout(brokers, partitions), eachTopic)) {
      moves.put(move.partition(), move.to().getFirst());
    }
  }
}

package io.dure.controller.election;

import io.dure.balance.BrokerDuty;
import io.dure.balance.Layout;
import io.dure.balance.Move;
import io.dure.balance.Planner;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses interim leaders while the preferred leaders of some partitions cannot lead or are waiting
 * for an offline broker. The leader counts of any two brokers differ by at most one, as far as the
 * replica assignments allow. Replica lists are not changed, so the preferred leaders can return
 * later.
 *
 * <p>Each pass starts from the current leaders. A change either improves the balance, or keeps it
 * and returns one more partition to its preferred leader. The changes therefore terminate, and no
 * plan has to be stored.
 */
final class InterimLeaders {
  /**
   * A pass reads all partitions, so the interval between passes grows by 1 ms per this many
   * partitions.
   */
  private static final int PARTITIONS_PER_MS = 20;

  private final ControllerContext context;
  private final StuckLeaders stuckLeaders;
  private Map<PartitionId, NodeId> moves = new HashMap<>();
  private boolean needed;
  private long nextCheckMs;

  /**
   * A partition with a live leader, and its leader candidates: the current leader, then the other
   * in-sync replicas that have not recently failed to lead it.
   */
  private record LedPartition(String topic, PartitionImage partition, List<NodeId> candidates) {}

  InterimLeaders(ControllerContext context, StuckLeaders stuckLeaders) {
    this.stuckLeaders = stuckLeaders;
    this.context = context;
  }

  /**
   * Returns whether the preferred leader of any partition cannot lead now, or a pending change of
   * the preferred leader is blocked by an offline broker.
   */
  boolean isNeeded() {
    return needed;
  }

  /** Returns the broker that should replace the current leader of the partition, if any. */
  Optional<NodeId> betterLeader(PartitionId partition) {
    return Optional.ofNullable(moves.get(partition));
  }

  void update() {
    needed = context.image().topics().stream().anyMatch(this::isAffected);
    if (!needed) {
      moves = new HashMap<>();
    } else if (context.nowMs() >= nextCheckMs) {
      nextCheckMs = context.nowMs() + context.image().partitionCount() / PARTITIONS_PER_MS;
      spread();
    }
  }

  private boolean isAffected(TopicImage topic) {
    return topic.partitions().stream()
        .anyMatch(p ->
            !context.canLead(p.preferredLeader())
                || !p.target().stream().allMatch(context.image()::isLive));
  }

  private void spread() {
    List<LedPartition> all = ledPartitions();
    moves = new HashMap<>();
    moveOffIneligibleBrokers(all);
    restorePreferredLeaders(all);
    balance(all, true, partition -> !context.canLead(partition.preferredLeader()));
    if (context.balanceSettings().enabled()) {
      balance(all, false, partition -> !partition.manuallyAssigned());
    }
    all.forEach(each -> moves.remove(each.partition().id(), each.candidates().getFirst()));
  }

  private List<LedPartition> ledPartitions() {
    var all = new ArrayList<LedPartition>();
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        Optional<NodeId> leader = partition.leader().filter(context.image()::isLive);
        if (leader.isPresent()) {
          var candidates = new ArrayList<>(List.of(leader.get()));
          partition.replicas().stream()
              .filter(node -> !node.equals(leader.get()))
              .filter(node -> context.canLead(node) && partition.inSync().contains(node))
              .filter(node -> !stuckLeaders.couldNotLead(partition.id(), node))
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
      if (!context.canLead(leader)) {
        each.candidates().stream()
            .skip(1)
            .min(Comparator.comparing(node -> leaderCounts.getOrDefault(node, 0)))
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
      NodeId preferred = each.partition().preferredLeader();
      if (!leader.equals(preferred)
          && context.canLead(preferred)
          && each.candidates().contains(preferred)
          && leaderCounts.getOrDefault(leader, 0) > leaderCounts.getOrDefault(preferred, 0)) {
        move(each, leader, preferred, leaderCounts);
      }
    }
  }

  private void balance(List<LedPartition> all, boolean eachTopic, Predicate<PartitionImage> free) {
    var brokers = new ArrayList<Layout.Broker>();
    for (BrokerImage broker : context.image().brokers()) {
      BrokerDuty brokerDuty = context.canLead(broker.node()) ? BrokerDuty.OPEN : BrokerDuty.ABSENT;
      brokers.add(new Layout.Broker(broker.node(), Optional.empty(), brokerDuty));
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

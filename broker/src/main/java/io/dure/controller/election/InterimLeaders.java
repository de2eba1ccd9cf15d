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
 * Chooses leaders while the preferred leaders of some partitions cannot lead, or wait for a broker
 * that is away, so that no broker leads more than one partition more than another, as far as the
 * replicas allow. Replica lists stay as they are, so the preferred leaders can return later.
 *
 * <p>Each pass begins with the current leaders. It only makes them more even, or equally even with
 * one more at its preferred leader. So the changes come to an end, and no plan has to be stored.
 */
final class InterimLeaders {
  /** One pass reads all partitions, so the interval between two grows by 1 ms for this many. */
  private static final int PARTITIONS_PER_MS = 20;

  private final ControllerContext context;
  private final StuckLeaders stuckLeaders;
  private Map<PartitionId, NodeId> moves = new HashMap<>();
  private boolean needed;
  private long nextLookMs;

  /**
   * A partition with a live leader, and the brokers that could lead it: the current leader, then
   * others in sync that have not failed to lead it lately.
   */
  private record Led(String topic, PartitionImage partition, List<NodeId> able) {}

  InterimLeaders(ControllerContext context, StuckLeaders stuckLeaders) {
    this.stuckLeaders = stuckLeaders;
    this.context = context;
  }

  /**
   * Whether the preferred leader of any partition cannot lead now, or is about to be another one
   * but for a broker that is away.
   */
  boolean isNeeded() {
    return needed;
  }

  /**
   * The broker that should lead the partition instead of the current leader; empty if none should.
   */
  Optional<NodeId> better(PartitionId partition) {
    return Optional.ofNullable(moves.get(partition));
  }

  void look() {
    needed = context.image().topics().stream().anyMatch(this::isConcerned);
    if (!needed) {
      moves = new HashMap<>();
    } else if (context.nowMs() >= nextLookMs) {
      nextLookMs = context.nowMs() + context.image().partitionCount() / PARTITIONS_PER_MS;
      spread();
    }
  }

  private boolean isConcerned(TopicImage topic) {
    return topic.partitions().stream()
        .anyMatch(p ->
            !context.canLead(p.preferredLeader())
                || !p.target().stream().allMatch(context.image()::isLive));
  }

  private void spread() {
    List<Led> all = led();
    moves = new HashMap<>();
    relieve(all);
    bringHome(all);
    even(all, true, partition -> !context.canLead(partition.preferredLeader()));
    if (context.balanceSettings().enabled()) {
      even(all, false, partition -> !partition.placedByHand());
    }
    all.forEach(each -> moves.remove(each.partition().id(), each.able().getFirst()));
  }

  private List<Led> led() {
    var all = new ArrayList<Led>();
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        Optional<NodeId> leader = partition.leader().filter(context.image()::isLive);
        if (leader.isPresent()) {
          var able = new ArrayList<>(List.of(leader.get()));
          partition.replicas().stream()
              .filter(node -> !node.equals(leader.get()))
              .filter(node -> context.canLead(node) && partition.inSync().contains(node))
              .filter(node -> !stuckLeaders.couldNotLead(partition.id(), node))
              .forEach(able::add);
          all.add(new Led(topic.name(), partition, able));
        }
      }
    }
    return all;
  }

  private NodeId leaderOf(Led each) {
    return moves.getOrDefault(each.partition().id(), each.able().getFirst());
  }

  /** Moves partitions away from live brokers that should not lead. */
  private void relieve(List<Led> all) {
    Map<NodeId, Integer> leads = leads(all);
    for (Led each : all) {
      NodeId leader = leaderOf(each);
      if (!context.canLead(leader)) {
        each.able().stream()
            .skip(1)
            .min(Comparator.comparing(node -> leads.getOrDefault(node, 0)))
            .ifPresent(next -> move(each, leader, next, leads));
      }
    }
  }

  private Map<NodeId, Integer> leads(List<Led> all) {
    var leads = new HashMap<NodeId, Integer>();
    all.forEach(each -> leads.merge(leaderOf(each), 1, Integer::sum));
    return leads;
  }

  private void move(Led each, NodeId from, NodeId to, Map<NodeId, Integer> leads) {
    moves.put(each.partition().id(), to);
    leads.merge(from, -1, Integer::sum);
    leads.merge(to, 1, Integer::sum);
  }

  private void bringHome(List<Led> all) {
    Map<NodeId, Integer> leads = leads(all);
    for (Led each : all) {
      NodeId leader = leaderOf(each);
      NodeId home = each.partition().preferredLeader();
      if (!leader.equals(home)
          && context.canLead(home)
          && each.able().contains(home)
          && leads.getOrDefault(leader, 0) > leads.getOrDefault(home, 0)) {
        move(each, leader, home, leads);
      }
    }
  }

  private void even(List<Led> all, boolean eachTopic, Predicate<PartitionImage> free) {
    var brokers = new ArrayList<Layout.Broker>();
    for (BrokerImage broker : context.image().brokers()) {
      BrokerDuty brokerDuty = context.canLead(broker.node()) ? BrokerDuty.OPEN : BrokerDuty.ABSENT;
      brokers.add(new Layout.Broker(broker.node(), Optional.empty(), brokerDuty));
    }
    var partitions = new ArrayList<Layout.Partition>();
    for (Led each : all) {
      NodeId leader = leaderOf(each);
      var able = new ArrayList<>(each.able());
      able.remove(leader);
      able.addFirst(leader);
      partitions.add(
          new Layout.Partition(
              each.topic(),
              each.partition().id(),
              able,
              able.size(),
              free.test(each.partition()) ? Layout.Hold.FREE : Layout.Hold.PINNED,
              0,
              0));
    }
    for (Move move : Planner.leaders(new Layout(brokers, partitions), eachTopic)) {
      moves.put(move.partition(), move.to().getFirst());
    }
  }
}

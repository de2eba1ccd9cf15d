package io.dure.controller.topic;

import static java.util.Comparator.comparingInt;

import io.dure.base.Check;
import io.dure.base.LeaderRacks;
import io.dure.base.NodeId;
import io.dure.controller.state.BrokerLoads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Distributes a topic's new partitions over the brokers, in three steps:
 *
 * <ol>
 *   <li>Each broker is allotted a number of replicas. The least loaded broker gets the next one.
 *   <li>Each partition gets a preferred leader, among the brokers with the best leader rank and an
 *       allotted replica. Leaders are even within the topic first, and across all topics second.
 *   <li>The remaining allotted replicas become the followers.
 * </ol>
 *
 * <p>The counts are fixed before any partition is formed, so the last partitions cannot make them
 * uneven. Ties go to the next broker in the order of IDs. On an evenly loaded cluster the result is
 * a rotation: P0 on B1 (B2, B3), P1 on B2 (B3, B1), P2 on B3 (B1, B2), P3 on B1 again.
 *
 * <p>A new topic needs no balancing. The exception is a cluster with both unequal racks and mixed
 * replication factors, where the planner changes a few percent of them.
 */
final class Placement {
  private static final class Rack {
    /** The allotted replicas that are not yet part of a complete partition. */
    int pending;

    /** Whether the partition that is being formed has a replica in the rack. */
    boolean isChosen;
  }

  /** A broker with its loads, which include what has been placed so far. */
  private static final class Broker {
    final NodeId node;
    final int position;
    final Rack rack;
    int clusterLeaders;
    int clusterReplicas;
    int topicLeaders;
    int topicReplicas;
    boolean mayLead;

    /** The number of replicas of other topics that counts against the broker in the first step. */
    int otherReplicas;

    /** The allotted replicas that are not yet part of a complete partition. */
    int pending;

    /** The allotted replicas that are neither a leader nor a follower yet. */
    int unassigned;

    Broker(NodeId node, int position, Rack rack) {
      this.node = node;
      this.position = position;
      this.rack = rack;
    }
  }

  private final List<Broker> brokers = new ArrayList<>();

  /** The position at which the search for the first leader begins. */
  private final int start;

  /**
   * @param ring the candidate brokers, sorted by ID
   * @param cluster their current loads; not modified
   * @param existing the replicas of the topic's existing partitions
   * @param racks contains only the brokers that have a rack
   * @param takesSurplus whether the balancer would give a broker more than its share of the topic,
   *     because no other replica can even out the totals. Other brokers count as having the mean
   */
  Placement(
      List<NodeId> ring,
      BrokerLoads cluster,
      List<List<NodeId>> existing,
      Map<NodeId, String> racks,
      LeaderRacks leaderRacks,
      Predicate<NodeId> takesSurplus) {
    var topic = new BrokerLoads();
    existing.forEach(topic::add);
    ToIntFunction<NodeId> others = it -> cluster.replicaCount(it) - topic.replicaCount(it);
    int meanOthers = ring.stream().mapToInt(others).sum() / ring.size();
    ToIntFunction<NodeId> rank = it -> leaderRacks.rank(Optional.ofNullable(racks.get(it)));
    int bestRank = ring.stream().mapToInt(rank).min().orElseThrow();
    Map<String, Rack> racksByName = new HashMap<>();
    for (NodeId node : ring) {
      String name = racks.get(node);
      Rack rack = name == null ? new Rack() : racksByName.computeIfAbsent(name, _ -> new Rack());
      var broker = new Broker(node, brokers.size(), rack);
      broker.clusterLeaders = cluster.leaders(node);
      broker.clusterReplicas = cluster.replicaCount(node);
      broker.topicLeaders = topic.leaders(node);
      broker.topicReplicas = topic.replicaCount(node);
      broker.mayLead = rank.applyAsInt(node) == bestRank;
      broker.otherReplicas = takesSurplus.test(node) ? others.applyAsInt(node) : meanOthers;
      brokers.add(broker);
    }
    start = existing.isEmpty() ? 0 : ring.indexOf(existing.getLast().getFirst()) + 1;
  }

  /** Returns the replicas of {@code partitions} more partitions, preferred leader first. */
  List<List<NodeId>> place(int partitions, int replicationFactor) {
    Check.that(
        replicationFactor > 0 && replicationFactor <= brokers.size(),
        "cannot place %d replicas on %d brokers",
        replicationFactor,
        brokers.size());
    allotReplicas(partitions, replicationFactor);
    List<List<NodeId>> placed = new ArrayList<>(partitions);
    for (Broker leader : chooseLeaders(partitions)) {
      placed.add(addFollowers(leader, replicationFactor, partitions - placed.size()));
    }
    return placed;
  }

  /**
   * A rack gets more replicas than there are partitions only if all racks do. The first replicas
   * ensure that every partition can have a leader.
   */
  private void allotReplicas(int partitions, int replicationFactor) {
    for (int i = 0; i < partitions * replicationFactor; i++) {
      boolean isForLeader = i < partitions;
      Broker broker =
          best(
              start,
              it -> isForLeader ? it.mayLead : it.pending < partitions,
              (a, b) ->
                  firstDifference(
                      Boolean.compare(a.rack.pending >= partitions, b.rack.pending >= partitions),
                      (a.otherReplicas + a.topicReplicas) - (b.otherReplicas + b.topicReplicas),
                      a.topicReplicas - b.topicReplicas,
                      a.clusterReplicas - b.clusterReplicas,

                      // A follower leaves room for the next leader on the brokers with fewer
                      // leaders.
                      isForLeader ? byLeaders(a, b) : byLeaders(b, a)));
      broker.topicReplicas++;
      broker.clusterReplicas++;
      broker.unassigned++;
      broker.pending++;
      broker.rack.pending++;
    }
  }

  private List<Broker> chooseLeaders(int partitions) {
    List<Broker> leaders = new ArrayList<>(partitions);
    for (int i = 0; i < partitions; i++) {
      int from = leaders.isEmpty() ? start : leaders.getLast().position + 1;
      Broker leader = best(from, it -> it.mayLead && it.unassigned > 0, Placement::byLeaders);
      leader.topicLeaders++;
      leader.clusterLeaders++;
      leader.unassigned--;
      leaders.add(leader);
    }
    return leaders;
  }

  /**
   * Prefers the racks and brokers with the most pending replicas, because each partition can take
   * only one of them.
   *
   * @param remaining the number of partitions without followers, including this one
   */
  private List<NodeId> addFollowers(Broker leader, int replicationFactor, int remaining) {
    Comparator<Broker> mostUrgent =
        (a, b) ->
            firstDifference(
                Boolean.compare(a.rack.isChosen, b.rack.isChosen),
                Boolean.compare(a.unassigned <= 0, b.unassigned <= 0),
                Boolean.compare(a.pending < remaining, b.pending < remaining),
                b.rack.pending - a.rack.pending,
                b.pending - a.pending);
    List<Broker> replicas = new ArrayList<>(List.of(leader));
    while (replicas.size() < replicationFactor) {
      replicas.getLast().rack.isChosen = true;
      Broker follower = best(leader.position, it -> !replicas.contains(it), mostUrgent);
      follower.unassigned--;
      replicas.add(follower);
    }
    for (Broker broker : replicas) {
      broker.pending--;
      broker.rack.pending--;
      broker.rack.isChosen = false;
    }
    replicas.sort(comparingInt(it -> Math.floorMod(it.position - leader.position, brokers.size())));
    return replicas.stream().map(it -> it.node).toList();
  }

  private static int byLeaders(Broker a, Broker b) {
    return firstDifference(a.topicLeaders - b.topicLeaders, a.clusterLeaders - b.clusterLeaders);
  }

  /** Combines comparisons, most important first. Chained comparators are many times slower. */
  private static int firstDifference(int... differences) {
    for (int difference : differences) {
      if (difference != 0) {
        return difference;
      }
    }
    return 0;
  }

  /** Returns the first eligible broker in this order. Ties go to the next from a position on. */
  private Broker best(int from, Predicate<Broker> isEligible, Comparator<Broker> order) {
    Broker best = null;
    for (int i = 0; i < brokers.size(); i++) {
      Broker broker = brokers.get((from + i) % brokers.size());
      if (isEligible.test(broker) && (best == null || order.compare(broker, best) < 0)) {
        best = broker;
      }
    }
    return Objects.requireNonNull(best);
  }
}

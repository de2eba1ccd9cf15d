package io.dure.controller.topic;

import io.dure.base.Check;
import io.dure.base.LeaderRacks;
import io.dure.base.NodeId;
import io.dure.controller.state.BrokerLoads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Distributes the replicas of a topic's new partitions over the brokers.
 *
 * <p>The brokers form a ring ordered by ID. On an evenly loaded cluster the result is a rotation:
 * P0 on B1 (B2, B3), P1 on B2 (B3, B1), P2 on B3 (B1, B2), P3 on B1 again. Preferred leaders are
 * placed on the brokers with the best leader rank, evenly within the topic first and across all
 * topics second. A follower is placed in a rack without a replica if possible; then on the broker
 * with the fewest replicas, of the topic first and of the cluster second; then on the next broker
 * in the ring.
 */
final class Placement {
  private final List<NodeId> ring;

  // The following are indexed by position in the ring, because each replica examines all brokers.
  private final int[] clusterLeaders;
  private final int[] clusterReplicas;
  private final int[] topicLeaders;
  private final int[] topicReplicas;

  /** The position of the first broker in the same rack. A broker without a rack has its own. */
  private final int[] rackOf;

  /** Whether the broker has the best leader rank in the ring. */
  private final boolean[] mayLead;

  private int lastLeader = -1;

  /**
   * @param ring the candidate brokers, sorted by ID
   * @param cluster their current loads; not modified
   * @param existing the replicas of the topic's existing partitions
   */
  Placement(List<NodeId> ring, BrokerLoads cluster, List<List<NodeId>> existing) {
    this(ring, cluster, existing, Map.of(), LeaderRacks.NONE);
  }

  /** Creates a rack-aware placement; {@code racks} contains only the brokers that have a rack. */
  Placement(
      List<NodeId> ring,
      BrokerLoads cluster,
      List<List<NodeId>> existing,
      Map<NodeId, String> racks,
      LeaderRacks leaderRacks) {
    this.ring = List.copyOf(ring);
    var topic = new BrokerLoads();
    existing.forEach(topic::add);
    clusterLeaders = ring.stream().mapToInt(cluster::leaders).toArray();
    clusterReplicas = ring.stream().mapToInt(cluster::replicaCount).toArray();
    topicLeaders = ring.stream().mapToInt(topic::leaders).toArray();
    topicReplicas = ring.stream().mapToInt(topic::replicaCount).toArray();
    rackOf = new int[ring.size()];
    Map<String, Integer> firstOfRack = new HashMap<>();
    Arrays.setAll(
        rackOf,
        at -> {
          String rack = racks.get(ring.get(at));
          return rack == null ? at : firstOfRack.computeIfAbsent(rack, _ -> at);
        });
    int[] ranks =
        ring.stream()
            .mapToInt(node -> leaderRacks.rank(Optional.ofNullable(racks.get(node))))
            .toArray();
    int bestRank = Arrays.stream(ranks).min().orElse(0);
    mayLead = new boolean[ring.size()];
    for (int at = 0; at < ranks.length; at++) {
      mayLead[at] = ranks[at] == bestRank;
    }
    if (!existing.isEmpty()) {
      lastLeader = ring.indexOf(existing.getLast().getFirst());
    }
  }

  /**
   * Returns the replicas of {@code partitions} more partitions, preferred leader first. {@code
   * copies} must not exceed the number of brokers.
   */
  List<List<NodeId>> place(int partitions, int replicationFactor) {
    Check.that(
        replicationFactor > 0 && replicationFactor <= ring.size(),
        "cannot place %d replicas on %d brokers",
        replicationFactor,
        ring.size());
    long total =
        Arrays.stream(clusterReplicas).asLongStream().sum() + (long) partitions * replicationFactor;
    int clusterShare = roundUp(total, ring.size());
    List<List<NodeId>> placed = new ArrayList<>(partitions);
    for (int i = 0; i < partitions; i++) {
      placed.add(next(replicationFactor, clusterShare));
    }
    return placed;
  }

  /** Returns the leader and then the followers in ring order, and adds them to the loads. */
  private List<NodeId> next(int replicationFactor, int clusterShare) {
    int leader = nextLeader(clusterShare);
    lastLeader = leader;
    clusterLeaders[leader]++;
    topicLeaders[leader]++;
    boolean[] chosen = new boolean[ring.size()];
    boolean[] usedRacks = new boolean[ring.size()];
    int[] distances = new int[replicationFactor];
    for (int i = 0; i < replicationFactor; i++) {
      int at = i == 0 ? leader : nextFollower(chosen, usedRacks);
      chosen[at] = true;
      usedRacks[rackOf[at]] = true;
      clusterReplicas[at]++;
      topicReplicas[at]++;
      distances[i] = Math.floorMod(at - leader, ring.size());
    }
    Arrays.sort(distances);
    NodeId[] replicas = new NodeId[replicationFactor];
    Arrays.setAll(replicas, i -> ring.get((leader + distances[i]) % ring.size()));
    return List.of(replicas);
  }

  private int nextLeader(int clusterShare) {
    int best = -1;
    long bestRank = Long.MAX_VALUE;
    for (int i = 1; i <= rackOf.length; i++) {
      int at = afterLeader(i);
      long rank =
          ((long) topicLeaders[at] << 32)
              + ((long) clusterLeaders[at] << 1)
              + (clusterReplicas[at] >= clusterShare ? 1 : 0);
      if (rank < bestRank && mayLead[at]) {
        best = at;
        bestRank = rank;
      }
    }
    return best;
  }

  private int nextFollower(boolean[] chosen, boolean[] usedRacks) {
    int best = -1;
    long bestRank = Long.MAX_VALUE;
    for (int i = 1; i <= rackOf.length; i++) {
      int at = afterLeader(i);
      long rank =
          (usedRacks[rackOf[at]] ? 1L << 62 : 0)
              + ((long) topicReplicas[at] << 31)
              + clusterReplicas[at];
      if (rank < bestRank && !chosen[at]) {
        best = at;
        bestRank = rank;
      }
    }
    return best;
  }

  /** Returns the position {@code distance} places after the last leader. */
  private int afterLeader(int distance) {
    int at = lastLeader + distance;
    return at < rackOf.length ? at : at - rackOf.length;
  }

  private static int roundUp(long dividend, int divisor) {
    return (int) ((dividend + divisor - 1) / divisor);
  }
}

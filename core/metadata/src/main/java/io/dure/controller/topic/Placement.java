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
import java.util.function.Predicate;

/**
 * Distributes the replicas of a topic's new partitions over the brokers.
 *
 * <p>The brokers form a ring ordered by ID. On an evenly loaded cluster the result is a rotation:
 * P0 on B1 (B2, B3), P1 on B2 (B3, B1), P2 on B3 (B1, B2), P3 on B1 again. Preferred leaders are
 * placed on the brokers with the best leader rank, evenly within the topic first and across all
 * topics second. A follower is placed in a rack without a replica if possible; then on the broker
 * with the fewest replicas, of the topic first and of the cluster second; then on the one with the
 * most leaders, which leaves room for the next leader on the others; then on the next broker in the
 * ring.
 *
 * <p>These choices do not look ahead. The balancer's rules for counts are therefore applied to the
 * result, which costs nothing before the partitions exist.
 */
final class Placement {
  /** The number of partitions that are corrected, which bounds the work of a step. */
  private static final int MAX_CORRECTED = 500;

  private static final int MAX_PASSES = 6;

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
    return place(partitions, replicationFactor, _ -> false);
  }

  /**
   * @param takesSurplus whether the balancer would give a broker more than its share of the topic,
   *     because no other replica can even out the totals
   */
  List<List<NodeId>> place(int partitions, int replicationFactor, Predicate<NodeId> takesSurplus) {
    Check.that(
        replicationFactor > 0 && replicationFactor <= ring.size(),
        "cannot place %d replicas on %d brokers",
        replicationFactor,
        ring.size());
    long total =
        Arrays.stream(clusterReplicas).asLongStream().sum() + (long) partitions * replicationFactor;
    int clusterShare = roundUp(total, ring.size());
    List<int[]> placed = new ArrayList<>(partitions);
    for (int i = 0; i < partitions; i++) {
      placed.add(next(replicationFactor, clusterShare));
    }
    boolean[] surplus = new boolean[ring.size()];
    for (int at = 0; at < surplus.length; at++) {
      surplus[at] = takesSurplus.test(ring.get(at));
    }
    List<int[]> last =
        placed.subList(Math.max(0, partitions - MAX_CORRECTED), partitions).reversed();
    correct(last, replicas -> evenReplicas(replicas, 1, surplus));
    correct(last, replicas -> evenReplicas(replicas, 0, surplus));
    correct(last, this::evenLeaders);
    return placed.stream().map(this::inRingOrder).toList();
  }

  private static void correct(List<int[]> partitions, Predicate<int[]> change) {
    boolean changed = true;
    for (int pass = 0; pass < MAX_PASSES && changed; pass++) {
      changed = false;
      for (int[] replicas : partitions) {
        changed |= change.test(replicas);
      }
    }
  }

  /** Moves one of the replicas from index {@code first} on, if the balancer would. */
  private boolean evenReplicas(int[] replicas, int first, boolean[] takesSurplus) {
    for (int i = replicas.length - 1; i >= first; i--) {
      int from = replicas[i];
      for (int to = 0; to < rackOf.length; to++) {
        int topicGap = topicReplicas[from] - topicReplicas[to];
        int clusterGap = clusterReplicas[from] - clusterReplicas[to];
        boolean improves =
            (clusterGap >= 2 && (topicGap >= 1 || takesSurplus[to]))
                || (topicGap >= 2 && (clusterGap >= 1 || !takesSurplus[from]));
        if (improves && mayReplace(replicas, i, to)) {
          count(replicas, -1);
          replicas[i] = to;
          count(replicas, 1);
          return true;
        }
      }
    }
    return false;
  }

  private boolean mayReplace(int[] replicas, int index, int to) {
    boolean shared = false;
    boolean wouldShare = false;
    for (int i = 0; i < replicas.length; i++) {
      if (replicas[i] == to) {
        return false;
      }
      shared |= i != index && rackOf[replicas[i]] == rackOf[replicas[index]];
      wouldShare |= i != index && rackOf[replicas[i]] == rackOf[to];
    }
    return (shared || !wouldShare) && (index > 0 || mayLead[to]);
  }

  /** Changes the leader if the balancer would. */
  private boolean evenLeaders(int[] replicas) {
    int from = replicas[0];
    for (int i = 1; i < replicas.length; i++) {
      int to = replicas[i];
      int topicGap = topicLeaders[from] - topicLeaders[to];
      if (mayLead[to]
          && (topicGap >= 2 || (topicGap == 1 && clusterLeaders[from] - clusterLeaders[to] >= 2))) {
        count(replicas, -1);
        replicas[0] = to;
        replicas[i] = from;
        count(replicas, 1);
        return true;
      }
    }
    return false;
  }

  private void count(int[] replicas, int more) {
    clusterLeaders[replicas[0]] += more;
    topicLeaders[replicas[0]] += more;
    for (int at : replicas) {
      clusterReplicas[at] += more;
      topicReplicas[at] += more;
    }
  }

  /** Returns the leader, and then the followers in ring order. */
  private List<NodeId> inRingOrder(int[] replicas) {
    int[] distances = new int[replicas.length];
    Arrays.setAll(distances, i -> Math.floorMod(replicas[i] - replicas[0], ring.size()));
    Arrays.sort(distances);
    NodeId[] nodes = new NodeId[replicas.length];
    Arrays.setAll(nodes, i -> ring.get((replicas[0] + distances[i]) % ring.size()));
    return List.of(nodes);
  }

  /** Returns the positions of the leader and the followers, and adds them to the loads. */
  private int[] next(int replicationFactor, int clusterShare) {
    lastLeader = nextLeader(clusterShare);
    boolean[] chosen = new boolean[ring.size()];
    boolean[] usedRacks = new boolean[ring.size()];
    int[] replicas = new int[replicationFactor];
    for (int i = 0; i < replicationFactor; i++) {
      int at = i == 0 ? lastLeader : nextFollower(chosen, usedRacks);
      chosen[at] = true;
      usedRacks[rackOf[at]] = true;
      replicas[i] = at;
    }
    count(replicas, 1);
    return replicas;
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
              + ((long) topicReplicas[at] << 41)
              + ((long) clusterReplicas[at] << 20)
              - clusterLeaders[at];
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

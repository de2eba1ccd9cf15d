package io.dure.controller.topic;

import io.dure.base.Check;
import io.dure.base.NodeId;
import io.dure.controller.state.BrokerLoads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Distributes the replicas of a topic's new partitions over the brokers.
 *
 * <p>The brokers form a ring ordered by ID. On an evenly loaded cluster the result is a rotation:
 * P0 on B1 (B2, B3), P1 on B2 (B3, B1), P2 on B3 (B1, B2), P3 on B1 again. Preferred leaders are
 * distributed evenly within the topic first and across all topics second. A follower is placed in a
 * rack without a replica if possible; then on the broker with the fewest replicas, of the topic
 * first and of the cluster second; then on the next broker in the ring.
 */
final class Placement {
  private final List<NodeId> ring;
  private final BrokerLoads cluster;
  private final BrokerLoads topic = new BrokerLoads();
  private final Map<NodeId, String> racks;
  private int lastLeader = -1;

  /**
   * @param ring the candidate brokers, sorted by ID
   * @param cluster their current loads; not modified
   * @param existing the replicas of the topic's existing partitions
   */
  Placement(List<NodeId> ring, BrokerLoads cluster, List<List<NodeId>> existing) {
    this(ring, cluster, existing, Map.of());
  }

  /** Creates a rack-aware placement; {@code racks} contains only the brokers that have a rack. */
  Placement(
      List<NodeId> ring,
      BrokerLoads cluster,
      List<List<NodeId>> existing,
      Map<NodeId, String> racks) {
    this.racks = Map.copyOf(racks);
    this.ring = List.copyOf(ring);
    this.cluster = new BrokerLoads(cluster);
    existing.forEach(topic::add);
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
        ring.stream().mapToLong(cluster::replicaCount).sum()
            + (long) partitions * replicationFactor;
    int clusterShare = roundUp(total, ring.size());
    List<List<NodeId>> placed = new ArrayList<>(partitions);
    for (int i = 0; i < partitions; i++) {
      List<NodeId> replicas = next(replicationFactor, clusterShare);
      cluster.add(replicas);
      topic.add(replicas);
      placed.add(replicas);
    }
    return placed;
  }

  private List<NodeId> next(int replicationFactor, int clusterShare) {
    NodeId leader =
        ringAfter(lastLeader).stream()
            .min(
                Comparator.<NodeId>comparingInt(topic::leaders)
                    .thenComparingInt(cluster::leaders)
                    .thenComparing(node -> cluster.replicaCount(node) >= clusterShare))
            .orElseThrow();
    lastLeader = ring.indexOf(leader);
    List<NodeId> replicas = new ArrayList<>(replicationFactor);
    replicas.add(leader);
    while (replicas.size() < replicationFactor) {
      // On a tie, min returns the first broker in the ring.
      ringAfter(lastLeader).stream()
          .filter(node -> !replicas.contains(node))
          .min(
              Comparator.<NodeId, Boolean>comparing(node -> sharesRack(node, replicas))
                  .thenComparingInt(topic::replicaCount)
                  .thenComparingInt(cluster::replicaCount))
          .ifPresent(replicas::add);
    }
    return inRingOrder(replicas, lastLeader);
  }

  private boolean sharesRack(NodeId node, List<NodeId> replicas) {
    String rack = racks.get(node);
    return rack != null && replicas.stream().anyMatch(each -> rack.equals(racks.get(each)));
  }

  /** Sorts the followers in ring order, starting after the leader, which stays first. */
  private List<NodeId> inRingOrder(List<NodeId> replicas, int leader) {
    int size = ring.size();
    return replicas.stream()
        .sorted(Comparator.comparingInt(node -> Math.floorMod(ring.indexOf(node) - leader, size)))
        .toList();
  }

  /** Returns the ring, starting after {@code index}. */
  private List<NodeId> ringAfter(int index) {
    int start = (index + 1) % ring.size();
    List<NodeId> turned = new ArrayList<>(ring.subList(start, ring.size()));
    turned.addAll(ring.subList(0, start));
    return turned;
  }

  private static int roundUp(long dividend, int divisor) {
    return (int) ((dividend + divisor - 1) / divisor);
  }
}

package io.dure.admin;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Plans the replicas of a topic for another replication factor. Replicas are only added or only
 * removed, so that few records are copied. Racks come first, then the topic's replicas per broker,
 * then the cluster's.
 *
 * @param open the brokers that may receive replicas; at least as many as the new factor to grow
 * @param racks the rack of each broker that has one
 * @param clusterReplicas the number of replicas on each broker
 */
public record ReplicationFactorChange(
    Set<Integer> open, Map<Integer, String> racks, Map<Integer, Long> clusterReplicas) {
  /** The replicas of a partition, starting with the preferred leader. */
  public record Partition(List<Integer> replicas, List<Integer> inSync) {}

  /** Returns the new replicas of each partition. */
  public List<List<Integer>> plan(List<Partition> partitions, int replicationFactor) {
    var ofTopic = new HashMap<Integer, Long>();
    var ofCluster = new HashMap<>(clusterReplicas);
    partitions.forEach(it -> it.replicas().forEach(id -> ofTopic.merge(id, 1L, Long::sum)));
    var plan = new ArrayList<List<Integer>>();
    for (Partition partition : partitions) {
      var replicas = new ArrayList<>(partition.replicas());
      Integer leader = replicas.getFirst();
      Comparator<Integer> bestFirst =
          Comparator.<Integer, Boolean>comparing(
                  id -> replicas.contains(id) && !partition.inSync().contains(id))
              .thenComparing(id -> !open.contains(id))
              .thenComparing(id -> !id.equals(leader))
              .thenComparing(id -> othersInRack(id, replicas))
              .thenComparing(id -> ofTopic.getOrDefault(id, 0L))
              .thenComparing(id -> ofCluster.getOrDefault(id, 0L))
              .thenComparing(Comparator.naturalOrder());
      while (replicas.size() != replicationFactor) {
        boolean grows = replicas.size() < replicationFactor;
        Integer broker =
            grows
                ? open.stream().filter(id -> !replicas.contains(id)).min(bestFirst).orElseThrow()
                : Collections.max(replicas, bestFirst);
        if (grows) {
          replicas.add(broker);
        } else {
          replicas.removeIf(broker::equals);
        }
        ofTopic.merge(broker, grows ? 1L : -1L, Long::sum);
        ofCluster.merge(broker, grows ? 1L : -1L, Long::sum);
      }
      plan.add(List.copyOf(replicas));
    }
    return plan;
  }

  private long othersInRack(int broker, List<Integer> replicas) {
    String rack = racks.get(broker);
    return replicas.stream()
        .filter(id -> id != broker && rack != null && rack.equals(racks.get(id)))
        .count();
  }
}

package io.dure.controller.state;

import io.dure.base.NodeId;
import io.dure.metadata.PartitionImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The number of preferred leaderships and of replicas of each broker, across all topics. */
public final class BrokerLoads {
  private final Map<NodeId, Integer> leaders = new HashMap<>();
  private final Map<NodeId, Integer> replicaCount = new HashMap<>();

  public void add(PartitionImage partition) {
    add(partition.members());
  }

  public void add(List<NodeId> replicas) {
    leaders.merge(replicas.getFirst(), 1, Integer::sum);
    replicas.forEach(node -> replicaCount.merge(node, 1, Integer::sum));
  }

  void remove(PartitionImage partition) {
    leaders.merge(partition.members().getFirst(), -1, Integer::sum);
    partition.members().forEach(node -> replicaCount.merge(node, -1, Integer::sum));
  }

  public int leaders(NodeId node) {
    return leaders.getOrDefault(node, 0);
  }

  /** Returns the nodes that have replicas, including those that have not registered yet. */
  public List<NodeId> hosts() {
    return replicaCount.keySet().stream().filter(node -> replicaCount(node) > 0).toList();
  }

  public int replicaCount(NodeId node) {
    return replicaCount.getOrDefault(node, 0);
  }
}

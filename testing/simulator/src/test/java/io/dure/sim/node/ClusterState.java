package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The latest process of each node of a run, and queries that inspect them without changing them.
 */
final class ClusterState {
  private final List<NodeId> nodes;
  private final Map<NodeId, SimNode> sims = new TreeMap<>();

  ClusterState(List<NodeId> nodes) {
    this.nodes = nodes;
  }

  /** Records a new process, which replaces the previous process of its node. */
  void onStart(SimNode sim) {
    sims.put(sim.id(), sim);
  }

  SimNode sim(NodeId node) {
    return sims.get(node);
  }

  boolean isUp(NodeId node) {
    SimNode sim = sims.get(node);
    return sim != null && !sim.isDead();
  }

  boolean allServe() {
    return nodes.stream().allMatch(this::serves);
  }

  boolean serves(NodeId node) {
    return isUp(node) && sims.get(node).node().isServing();
  }

  boolean areAllComplete() {
    return nodes.stream()
        .allMatch(node ->
            isUp(node)
                && NodeProbe.hasOpenedAll(sims.get(node).node(), node)
                && NodeProbe.isComplete(sims.get(node).node()));
  }

  ClusterImage image() {
    return sims.get(nodes.getFirst()).node().completeImage();
  }

  /** Returns the newest committed metadata known to any node, including stopped nodes. */
  ClusterImage newestImage() {
    return sims.values().stream()
        .map(sim -> sim.node().completeImage())
        .max(Comparator.comparingLong(ClusterImage::endOffset))
        .orElseThrow();
  }

  /** Returns true if a running node leads the partition and its epoch is open. */
  boolean hasLeader(PartitionId partition) {
    return replicas(partition).stream().anyMatch(NodeProbe.Replica::open);
  }

  /** Returns the replicas of the partition on running nodes. */
  private List<NodeProbe.Replica> replicas(PartitionId partition) {
    var found = new ArrayList<NodeProbe.Replica>();
    nodes.stream()
        .filter(this::isUp)
        .forEach(node ->
            NodeProbe.each(
                sims.get(node).node(),
                replica -> {
                  if (replica.partition().equals(partition)) {
                    found.add(replica);
                  }
                }));
    return found;
  }

  Optional<NodeId> controllerNode() {
    return controller().map(SimNode::id);
  }

  /** Returns the committed metadata known to a controller, or empty if there is no controller. */
  Optional<ClusterImage> committedImage() {
    return controller().map(sim -> sim.node().completeImage());
  }

  Optional<SimNode> controller() {
    return sims.values().stream()
        .filter(sim -> !sim.isDead() && !sim.isFrozen())
        .filter(sim -> sim.node().metadata().controllerHere())
        .findFirst();
  }
}

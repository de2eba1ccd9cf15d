package io.dure.metadata;

import io.dure.base.FeatureRange;
import io.dure.base.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Distinguishes controller-only nodes ({@code process.roles=controller}) from brokers. Such a node
 * replicates the metadata log, but holds no partition replicas and is not listed to clients. It
 * states this among the features of its registration, which earlier releases store and ignore.
 */
public final class NodeRoles {
  private static final FeatureRange CONTROLLER_ONLY =
      new FeatureRange("dure.controller.only", 0, 0);

  private NodeRoles() {}

  /** Returns the features of a registration with the role set as given. */
  public static List<FeatureRange> withRole(List<FeatureRange> features, boolean controllerOnly) {
    var result = new ArrayList<>(features);
    result.remove(CONTROLLER_ONLY);
    if (controllerOnly) {
      result.add(CONTROLLER_ONLY);
    }
    return result;
  }

  public static boolean isControllerOnly(BrokerImage node) {
    return node.features().contains(CONTROLLER_ONLY);
  }

  /** Whether the node is registered as controller-only. */
  public static boolean isControllerOnly(ClusterImage image, NodeId node) {
    return image.broker(node).filter(NodeRoles::isControllerOnly).isPresent();
  }

  /**
   * Every node on which replicas may be placed, dead or alive, sorted by id. Founders that have not
   * registered yet are included, unless the cluster has controller-only nodes.
   */
  public static List<NodeId> replicaHosts(ClusterImage image) {
    Set<NodeId> hosts = new TreeSet<>();
    if (image.brokers().stream().noneMatch(NodeRoles::isControllerOnly)) {
      hosts.addAll(image.voters());
    }
    image.brokers().stream()
        .filter(broker -> !isControllerOnly(broker))
        .forEach(broker -> hosts.add(broker.node()));
    return List.copyOf(hosts);
  }
}

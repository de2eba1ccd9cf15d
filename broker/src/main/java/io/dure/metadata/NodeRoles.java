package io.dure.metadata;

import io.dure.base.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Distinguishes controller-only nodes ({@code process.roles=controller}) from brokers. Such a node
 * replicates the metadata log, but holds no partition replicas and is not listed to clients.
 */
public final class NodeRoles {
  private NodeRoles() {}

  /** Whether the node is registered as controller-only. */
  public static boolean isControllerOnly(ClusterImage image, NodeId node) {
    return image.broker(node).filter(BrokerImage::controllerOnly).isPresent();
  }

  /**
   * Every node on which replicas may be placed, dead or alive, sorted by id. Founders that have not
   * registered yet are included, unless the cluster has controller-only nodes.
   */
  public static List<NodeId> replicaHosts(ClusterImage image) {
    Set<NodeId> hosts = new TreeSet<>();
    if (image.brokers().stream().noneMatch(BrokerImage::controllerOnly)) {
      hosts.addAll(image.voters());
    }
    image.brokers().stream()
        .filter(broker -> !broker.controllerOnly())
        .forEach(broker -> hosts.add(broker.node()));
    return List.copyOf(hosts);
  }
}

package io.dure.metadata;

import io.dure.base.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Distinguishes controller-only nodes ({@code process.roles=controller}) from brokers. Such a node
 * replicates the metadata log, but hosts no partition replicas and is not advertised to clients.
 */
public final class NodeRoles {
  private NodeRoles() {}

  /** Returns whether the node is registered as controller-only. */
  public static boolean isControllerOnly(ClusterImage image, NodeId node) {
    return image.broker(node).filter(BrokerImage::controllerOnly).isPresent();
  }

  /**
   * Returns every node on which replicas may be placed, live or offline, sorted by ID. Initial
   * voters that have not registered yet are included, unless the cluster has controller-only nodes.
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

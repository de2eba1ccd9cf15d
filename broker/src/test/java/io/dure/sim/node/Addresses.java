package io.dure.sim.node;

import io.dure.base.Endpoint;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimRng;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The addresses of the nodes. In a quarter of the runs, nodes often restart with a different
 * address, one at a time or all together. A node connects to the addresses that were current when
 * it started, to those in its metadata, and to members that have connected to it. This models what
 * {@code Server} and {@code PeerLinks} do with real sockets.
 */
final class Addresses {
  private static final int FIRST_PORT = 9092;

  private final SimRng rng;
  private final boolean enabled;
  private final Map<NodeId, Endpoint> current = new HashMap<>();
  private final Map<NodeId, Set<Endpoint>> known = new HashMap<>();
  private int moves;

  Addresses(SimRng rng, List<NodeId> nodes) {
    this.rng = rng;
    this.enabled = rng.below(4) == 0;
    nodes.forEach(node -> current.put(node, new Endpoint("node" + node.value(), FIRST_PORT)));
  }

  /** Returns the number of restarts with a different address. */
  int moves() {
    return moves;
  }

  /**
   * Returns the settings for the next incarnation of a node, with its previous address or a new
   * one.
   */
  NodeSettings started(NodeSettings settings, boolean isRestart) {
    NodeId node = settings.self();
    if (enabled && isRestart && rng.below(3) == 0) {
      moves++;
      current.put(node, new Endpoint("node" + node.value(), FIRST_PORT + moves));
    }
    known.put(node, new HashSet<>(current.values()));
    return Modified.of(settings).with(NodeSettings::endpoint, addressOf(node)).get();
  }

  Endpoint addressOf(NodeId node) {
    return current.getOrDefault(node, new Endpoint("", 0));
  }

  void onImage(NodeId node, ClusterImage image) {
    image.brokers().forEach(broker -> learn(node, broker.endpoint()));
  }

  /** Called when a member has connected and sent its address. */
  void onHello(NodeId node, NodeId peer) {
    learn(node, addressOf(peer));
  }

  private void learn(NodeId node, Endpoint address) {
    known.computeIfAbsent(node, _ -> new HashSet<>()).add(address);
  }

  boolean canDial(NodeId from, NodeId to) {
    return known.getOrDefault(from, Set.of()).contains(addressOf(to));
  }

  /** Returns true if a metadata response contains the current address of {@code node}. */
  boolean isAdvertised(ClusterImage image, NodeId node) {
    return image
        .broker(node)
        .map(BrokerImage::endpoint)
        .filter(addressOf(node)::equals)
        .isPresent();
  }

  boolean areAdvertised(ClusterImage image, Collection<NodeId> nodes) {
    return nodes.stream().allMatch(node -> isAdvertised(image, node));
  }
}

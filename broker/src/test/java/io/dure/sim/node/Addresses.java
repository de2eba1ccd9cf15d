package io.dure.sim.node;

import io.dure.base.Endpoint;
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
 * The addresses of the nodes. In a quarter of the runs nodes often have another address after a
 * restart, one after the other or all at once. A node connects to the addresses that it was started
 * with, which are those of that moment, to those in its metadata, and to members that have
 * connected to it. This is what {@code Server} and {@code PeerLinks} do with real sockets.
 */
final class Addresses {
  private static final int FIRST_PORT = 9092;

  private final SimRng rng;
  private final boolean on;
  private final Map<NodeId, Endpoint> present = new HashMap<>();
  private final Map<NodeId, Set<Endpoint>> known = new HashMap<>();
  private int moves;

  Addresses(SimRng rng, List<NodeId> nodes) {
    this.rng = rng;
    this.on = rng.below(4) == 0;
    nodes.forEach(node -> present.put(node, new Endpoint("node" + node.value(), FIRST_PORT)));
  }

  /** How often a node had another address after a restart. */
  int moves() {
    return moves;
  }

  /** The settings for the next life of a node, at its former address or at another one. */
  NodeSettings started(NodeSettings settings, boolean isRestart) {
    NodeId node = settings.self();
    if (on && isRestart && rng.below(3) == 0) {
      moves++;
      present.put(node, new Endpoint("node" + node.value(), FIRST_PORT + moves));
    }
    known.put(node, new HashSet<>(present.values()));
    return new NodeSettings(
        node,
        settings.process(),
        addressOf(node),
        settings.rack(),
        settings.voters(),
        settings.started(),
        settings.waitingBytes(),
        settings.snapshotRecords(),
        settings.retentionCheckMs(),
        settings.compactionCheckMs(),
        settings.producerExpiryMs(),
        settings.restMs(),
        settings.loadRoundMs(),
        settings.openedAtOnce(),
        settings.diskReserveBytes(),
        settings.founding(),
        settings.scrubEveryMs(),
        settings.uncleanRestartWaitMs(),
        settings.journal(),
        settings.controllerOnly());
  }

  Endpoint addressOf(NodeId node) {
    return present.getOrDefault(node, new Endpoint("", 0));
  }

  void onImage(NodeId node, ClusterImage image) {
    image.brokers().forEach(broker -> learn(node, broker.endpoint()));
  }

  /** A member has connected and said its address. */
  void onHello(NodeId node, NodeId peer) {
    learn(node, addressOf(peer));
  }

  private void learn(NodeId node, Endpoint address) {
    known.computeIfAbsent(node, _ -> new HashSet<>()).add(address);
  }

  boolean canDial(NodeId from, NodeId to) {
    return known.getOrDefault(from, Set.of()).contains(addressOf(to));
  }

  /** Whether a client that asks for the brokers is told where {@code node} is now. */
  boolean isTold(ClusterImage image, NodeId node) {
    return image
        .broker(node)
        .map(BrokerImage::endpoint)
        .filter(addressOf(node)::equals)
        .isPresent();
  }

  boolean areTold(ClusterImage image, Collection<NodeId> nodes) {
    return nodes.stream().allMatch(node -> isTold(image, node));
  }
}

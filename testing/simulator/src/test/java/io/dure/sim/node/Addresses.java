package io.dure.sim.node;

import io.dure.base.Endpoint;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The advertised addresses of the nodes, and the machines behind their names. In a quarter of the
 * runs, nodes often restart with another port. In a third, they restart on any free machine, as
 * pods do, and their names resolve to the former machine for up to three seconds.
 */
final class Addresses {
  private static final int FIRST_PORT = 9092;
  private static final long MAX_STALE_MS = 3_000;

  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Predicate<NodeId> isUp;
  private final boolean changesPorts;
  private boolean changesMachines;
  private final Map<NodeId, Endpoint> current = new TreeMap<>();

  /** The machine of each node's latest process. There is one more machine than nodes. */
  private final Map<NodeId, Integer> machines = new TreeMap<>();

  /** The machine to which each name resolves. */
  private final Map<String, Integer> names = new HashMap<>();

  private int moves;

  Addresses(SimScheduler scheduler, SimRng rng, List<NodeId> nodes, Predicate<NodeId> isUp) {
    this.scheduler = scheduler;
    this.rng = rng;
    this.isUp = isUp;
    this.changesPorts = rng.below(4) == 0;
    this.changesMachines = rng.below(3) == 0;
    for (NodeId node : nodes) {
      current.put(node, new Endpoint("node" + node.value(), FIRST_PORT));
      machines.put(node, machines.size());
    }
    updateNames();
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
    if (changesPorts && isRestart && rng.below(3) == 0) {
      moves++;
      current.put(node, new Endpoint("node" + node.value(), FIRST_PORT + moves));
    }
    if (isRestart && (changesMachines || nodeOn(machineOf(node)).isPresent())) {
      move(node, rng.pick(freeMachines()));
      scheduler.afterMs(changesMachines ? rng.between(1, MAX_STALE_MS) : 0, () -> updateName(node));
    }
    return Modified.of(settings).with(NodeSettings::endpoint, addressOf(node)).get();
  }

  List<Integer> freeMachines() {
    return IntStream.rangeClosed(0, machines.size())
        .filter(machine -> nodeOn(machine).isEmpty())
        .boxed()
        .toList();
  }

  /** Assigns a machine to a stopped node. Its name is stale until it is updated. */
  void move(NodeId node, int machine) {
    moves++;
    machines.put(node, machine);
  }

  /** Corrects all names. From now on, nodes restart on their own machines if those are free. */
  void settle() {
    changesMachines = false;
    updateNames();
  }

  void updateNames() {
    machines.keySet().forEach(this::updateName);
  }

  private void updateName(NodeId node) {
    names.put(addressOf(node).host(), machineOf(node));
  }

  /** Returns whether a machine that loses power may disappear without closing its connections. */
  boolean changesMachines() {
    return changesMachines;
  }

  int machineOf(NodeId node) {
    return machines.get(node);
  }

  int resolve(Endpoint address) {
    return names.get(address.host());
  }

  /** Returns the running node that listens on the machine's port. */
  Optional<NodeId> listenerAt(int machine, int port) {
    return nodeOn(machine).filter(node -> addressOf(node).port() == port);
  }

  private Optional<NodeId> nodeOn(int machine) {
    return machines.keySet().stream()
        .filter(node -> machineOf(node) == machine && isUp.test(node))
        .findFirst();
  }

  Endpoint addressOf(NodeId node) {
    return current.getOrDefault(node, new Endpoint("", 0));
  }

  /** Returns the addresses that an operator would pass to a starting node. */
  List<Endpoint> all() {
    return List.copyOf(current.values());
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

package io.dure.sim;

import io.dure.base.NodeId;
import io.dure.runtime.Node;
import io.dure.runtime.peer.PeerMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A cluster of complete nodes on one thread, with their disks and connections. A connection
 * preserves message order until it breaks. Faults occur only when a test injects them.
 */
public final class SimCluster {
  private static final long HAND_OVER_MS = 2_000;

  private record Link(NodeId from, NodeId to) {}

  private final SimScheduler scheduler;
  private final SimRng rng;
  private final List<NodeId> voters;
  private List<NodeId> founders;
  private final int loops;
  private final Map<NodeId, SimDisk> disks = new HashMap<>();
  private final Map<NodeId, SimNode> nodes = new TreeMap<>();
  private final Set<Link> blockedLinks = new HashSet<>();
  // Arrival time of the last frame on a connection; the next frame must not overtake it.
  private final Map<List<Object>, Long> lastArrivalUs = new HashMap<>();
  private Consumer<SimNode> setup = _ -> {};
  private SimLinks links = new SimLinks();
  private SimNode.Tuning tuning = settings -> settings;
  private Function<NodeId, Map<String, String>> given = _ -> Map.of();
  private SimNode.Timeouts timeouts = SimNode.Timeouts.DEFAULT;

  public SimCluster(long seed, int nodeCount, int loops) {
    this(new SimScheduler(), seed, nodeCount, loops);
  }

  /** Creates a cluster that shares its time with others. */
  public SimCluster(SimScheduler scheduler, long seed, int nodeCount, int loops) {
    this.scheduler = scheduler;
    this.rng = new SimRng(seed);
    this.loops = loops;
    var ids = new ArrayList<NodeId>();
    for (int i = 1; i <= nodeCount; i++) {
      ids.add(new NodeId(i));
    }
    this.voters = List.copyOf(ids);
    this.founders = voters;
  }

  public SimCluster withTuning(SimNode.Tuning wanted) {
    tuning = wanted;
    return this;
  }

  /** Sets the configuration file of each node that starts from now on. */
  public SimCluster withSettings(Function<NodeId, Map<String, String>> ofNode) {
    given = ofNode;
    return this;
  }

  /** Sets the founding members for nodes that start from now on. */
  public SimCluster withFounders(List<NodeId> nodes) {
    founders = List.copyOf(nodes);
    return this;
  }

  /** Sets a task that extends each new process before it starts. */
  public SimCluster withSetup(Consumer<SimNode> task) {
    setup = task;
    return this;
  }

  public SimCluster withTimeouts(SimNode.Timeouts wanted) {
    timeouts = wanted;
    return this;
  }

  /** Sets the racks and the links between them. Call before the nodes start. */
  public SimCluster withLinks(SimLinks wanted) {
    links = wanted;
    return this;
  }

  public SimScheduler scheduler() {
    return scheduler;
  }

  public SimRng rng() {
    return rng;
  }

  public List<NodeId> voters() {
    return voters;
  }

  public SimCluster startAll() {
    voters.forEach(this::start);
    return this;
  }

  /** Starts a node, as a new process if it ran before. */
  public SimNode start(NodeId id) {
    SimDisk disk = disk(id);
    SimNode.Tuning placed = settings -> tuning.apply(links.placed(settings));
    SimNode node =
        new SimNode(
            id,
            founders,
            loops,
            scheduler,
            rng.split(),
            disk,
            this::send,
            placed,
            given.apply(id),
            timeouts,
            Map.of());
    nodes.put(id, node);
    setup.accept(node);
    node.start();
    for (SimNode other : alive()) {
      if (!other.id().equals(id)) {
        long linkMs = links.connectMs(id, other.id());
        scheduler.afterMs(linkMs + 2, () -> connect(node, other));
        scheduler.afterMs(linkMs + 3, () -> connect(other, node));
      }
    }
    return node;
  }

  public SimDisk disk(NodeId id) {
    return disks.computeIfAbsent(id, _ -> new SimDisk(rng.split()));
  }

  /** Sets the disk of a node that is not running. */
  public void attach(NodeId id, SimDisk disk) {
    disks.put(id, disk);
  }

  /**
   * Connects two nodes. As in production, the handshake reveals whether a node's data directory is
   * outdated.
   */
  private void connect(SimNode from, SimNode to) {
    if (!from.isDead() && !to.isDead() && !blockedLinks.contains(new Link(from.id(), to.id()))) {
      to.node()
          .findMissingProcess(from.id(), from.node().directoryHistory())
          .ifPresent(from.node()::onProcessKnownToPeer);
      from.node().peerConnected(to.id());
    }
  }

  private void send(NodeId from, NodeId to, int connection, byte[] frame) {
    Link link = new Link(from, to);
    SimNode life = nodes.get(to);
    if (blockedLinks.contains(link) || life == null || life.isDead()) {
      return;
    }
    long crossedUs = links.transmit(from, to, frame.length, scheduler.nowUs());
    List<Object> key = List.of(link, connection);
    long atUs = Math.max(crossedUs + rng.between(50, 400), lastArrivalUs.getOrDefault(key, 0L));
    lastArrivalUs.put(key, atUs);
    SimNode sender = nodes.get(from);
    scheduler.afterUs(
        atUs - scheduler.nowUs(),
        () -> {
          if (!life.isDead() && nodes.get(from) == sender) {
            life.receive(from, connection, frame);
          }
        });
  }

  /** Makes the running nodes drop the matching messages. */
  public void dropMessages(Predicate<PeerMessage> which) {
    alive().forEach(node -> node.dropMessages(which));
  }

  /** Makes one running node drop the matching messages. */
  public void dropMessages(NodeId at, Predicate<PeerMessage> which) {
    sim(at).dropMessages(which);
  }

  /** Kills the process. Everything it wrote stays in the page cache. */
  public void kill(NodeId id) {
    terminate(id);
    disk(id).crashProcess();
  }

  /** Stops the process as SIGTERM does: it hands over its leaderships and closes its files. */
  public void stop(NodeId id) {
    Node node = node(id);
    var closed = new AtomicBoolean();
    node.handOver(HAND_OVER_MS, () -> node.close(() -> closed.set(true)));
    runUntil(id + " has stopped", 2 * HAND_OVER_MS, closed::get);
    kill(id);
  }

  /** Cuts the power of the machine. Writes that were not flushed may be lost. */
  public void powerOff(NodeId id) {
    terminate(id);
    disk(id).crash();
  }

  private void terminate(NodeId id) {
    nodes.get(id).die();
    for (SimNode other : alive()) {
      scheduler.afterMs(
          links.exitDetectionMs(id, other.id()) + rng.between(1, 20),
          () -> {
            if (!other.isDead() && nodes.get(id).isDead()) {
              other.node().peerGone(id);
            }
          });
    }
  }

  /** Partitions the network between two nodes, in both directions. */
  public void disconnect(NodeId one, NodeId other) {
    blockedLinks.add(new Link(one, other));
    blockedLinks.add(new Link(other, one));
  }

  public void reconnectAll() {
    blockedLinks.clear();
    for (SimNode one : alive()) {
      for (SimNode other : alive()) {
        if (one != other) {
          connect(one, other);
        }
      }
    }
  }

  public Collection<SimNode> alive() {
    return List.copyOf(nodes.values().stream().filter(node -> !node.isDead()).toList());
  }

  public Node node(NodeId id) {
    return nodes.get(id).node();
  }

  public SimNode sim(NodeId id) {
    return nodes.get(id);
  }

  public void runForMs(long ms) {
    scheduler.runForMs(ms);
  }

  /**
   * Runs until {@code condition} is true; fails if that takes longer than {@code ms} of virtual
   * time. Returns how long it took, in ms.
   */
  public long runUntil(String what, long ms, BooleanSupplier condition) {
    long startUs = scheduler.nowUs();
    while (!condition.getAsBoolean()) {
      if (scheduler.nowUs() - startUs > ms * 1000) {
        throw new AssertionError("timed out after " + ms + " ms waiting for: " + what);
      }
      scheduler.step();
    }
    return (scheduler.nowUs() - startUs) / 1000;
  }
}

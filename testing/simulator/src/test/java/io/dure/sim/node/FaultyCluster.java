package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.NodeCluster;
import io.dure.memory.Budget;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.sim.SimNode;
import io.dure.sim.SimScheduler;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The nodes, faults and invariants of the node simulation, for a workload that has its own topics
 * and clients.
 */
public final class FaultyCluster {
  private static final long TIMEOUT_MS = 20_000;

  /** Extends the nodes. */
  public interface Listener {
    Listener NONE =
        new Listener() {
          @Override
          public void onStart(SimNode sim, NodeCluster cluster) {}

          @Override
          public void afterTurn(SimNode sim) {}
        };

    /** Called for each new process, before it starts. */
    void onStart(SimNode sim, NodeCluster cluster);

    /** Called after each turn of a node's event loops. May read the node's logs. */
    void afterTurn(SimNode sim);
  }

  private final NodeWorld world;
  private final List<PartitionId> partitions = new ArrayList<>();

  /**
   * @param memoryLimits the budgets that are small enough for the workload to exhaust
   */
  public FaultyCluster(long seed, Trace.Sink sink, Map<Budget, Long> memoryLimits) {
    world = new NodeWorld(seed, sink, memoryLimits);
  }

  /**
   * Creates a cluster that shares its time with others.
   *
   * @param nodeCount empty for a random number from three to five
   */
  public FaultyCluster(SimScheduler scheduler, long seed, Trace.Sink sink, OptionalInt nodeCount) {
    world = new NodeWorld(scheduler, seed, sink, Map.of(), nodeCount, NodeFaults::pick);
  }

  private FaultyCluster(NodeWorld world) {
    this.world = world;
  }

  /**
   * Creates a cheap cluster with production timeouts, whose only faults are the requested crashes.
   */
  public static FaultyCluster calm(
      SimScheduler scheduler, long seed, Trace.Sink sink, int nodeCount) {
    var world =
        new NodeWorld(
            scheduler, seed, sink, Map.of(), OptionalInt.of(nodeCount), _ -> NodeFaults.NONE);
    world.skipReplicaChecks();
    world.forbidDiskFaults();
    world.addresses().settle();
    return new FaultyCluster(world);
  }

  /** Adds startup settings, by key, for the processes that start from now on. */
  public void configure(Map<String, String> settings) {
    world.processes().configure(settings);
  }

  /**
   * Makes the cluster begin at this level of {@code dure.version}. Call it before {@link #start}.
   */
  public void beginAtLevel(int level) {
    world.processes().setInitialDureVersion(level);
  }

  /**
   * Omits the invariants of replication, which take half of a run's time, and with them damaged and
   * stalled disks and long network partitions.
   */
  public void skipReplicaChecks() {
    world.skipReplicaChecks();
  }

  /** Starts all nodes and waits until they serve. */
  public void start(Listener listener) {
    world.processes().start(listener);
    awaitServing();
  }

  /** Creates a topic, whose partitions are then checked and reassigned like any others. */
  public List<PartitionId> createTopic(String name, int count, Map<String, String> settings) {
    TopicImage topic = world.topics().createAndAwait(name, count, settings);
    boolean isCompacted = "compact".equals(settings.get("cleanup.policy"));
    topic.partitions().forEach(each -> world.clients().observe(topic, each, isCompacted));
    List<PartitionId> ids = topic.partitions().stream().map(PartitionImage::id).toList();
    partitions.addAll(ids);
    return ids;
  }

  /** Checks and reassigns a partition from now on, except for its gaps and sequence numbers. */
  public void adoptCopy(TopicImage topic, PartitionImage partition, boolean isCompacted) {
    world.topics().adopt(topic);
    world.clients().observe(topic, partition, isCompacted);
    world.committed().of(partition.id()).copied();
    partitions.add(partition.id());
  }

  /** Requests the deletion of a topic. In half of the runs, this erases it at once. */
  public void delete(TopicId topic) {
    world.restores().delete(topic);
  }

  /** Requests the erasure of a deleted topic. */
  public void purge(TopicImage deleted) {
    world.restores().purge(deleted);
  }

  /** Allows a topic to be erased, for a workload that checks restore windows itself. */
  public void permitErasure(TopicId topic) {
    world.restores().permitErasure(topic);
  }

  /** Returns the replication factor that survives the faults of this run. */
  public int minReplicas() {
    return world.minReplicas();
  }

  /** Records that a topic is erased. */
  public void forget(TopicId topic) {
    world.topics().forget(topic);
    partitions.removeIf(each -> each.topic().equals(topic));
  }

  /** Runs the phase with faults. Afterward all nodes are running and connected. */
  public void runFaults() {
    runFaults(() -> {});
  }

  /** Like {@link #runFaults()}. {@code onEnd} ends the workload's own faults. */
  public void runFaults(Runnable onEnd) {
    runFaults(NodeWorld.FAULT_PHASE_MS, onEnd);
  }

  /** Like {@link #runFaults(Runnable)}, for a phase of this length. */
  public void runFaults(long ms, Runnable onEnd) {
    world.runFaults(partitions, ms, onEnd);
    awaitServing();
  }

  /**
   * Restarts all nodes, once no disk is damaged. They lose power unless a topic has {@code
   * durability=replicated}.
   */
  public void restartAll() {
    world.await(
        () -> "all disks have recovered: " + world.damagedDisks().describeMissingData(),
        TIMEOUT_MS,
        world::areAllDisksRecovered);
    world.log("all nodes restart");
    nodes().stream()
        .filter(world.cluster()::isUp)
        .forEach(node -> world.processes().bringDown(node, true));
    nodes().forEach(world.processes()::bringUp);
    awaitServing();
  }

  /** Begins a phase with faults, which lasts while the caller advances the time. */
  public void beginFaults() {
    world.beginFaults(partitions);
  }

  /** Ends the faults, and requests the return of drained brokers until that is confirmed. */
  public void endFaults(Runnable done) {
    world.endFaults();
    returnBrokers(new AtomicBoolean(), done);
  }

  private void returnBrokers(AtomicBoolean isConfirmed, Runnable done) {
    if (isConfirmed.get()) {
      done.run();
      return;
    }
    world.topics().setBrokerStates("", "", () -> isConfirmed.set(true));
    scheduler().afterMs(100, () -> returnBrokers(isConfirmed, done));
  }

  /** Kills, powers off or freezes a running node for a random time. */
  public void crash(NodeId node) {
    world.crash(node);
  }

  /** Kills all nodes permanently. */
  public void destroy() {
    world.processes().destroy();
    world.endFaults();
  }

  /** Returns how often each kind of fault has occurred. */
  public Map<String, Long> faultCounts() {
    return world.counts().faults();
  }

  /** Kills the process of a node, if it has one, and starts another after this time. */
  public void restart(NodeId node, long downMs) {
    if (world.cluster().isUp(node)) {
      world.processes().bringDown(node, false);
      scheduler().afterMs(downMs, () -> world.processes().bringUp(node));
    }
  }

  /**
   * Reboots a node without a directory of its disk. Requires {@link #skipReplicaChecks}, and that
   * no topic has {@code durability=replicated}.
   */
  public void loseDirectory(NodeId node, String directory) {
    restart(node, 1);
    world.disk(node).crash();
    world.disk(node).lose(directory);
    world.log(node, "its disk has lost the directory " + directory);
  }

  private void awaitServing() {
    world.await("all nodes are serving", TIMEOUT_MS, world.cluster()::allServe);
  }

  public List<NodeId> nodes() {
    return world.nodes();
  }

  /** Returns the process of a node, if one is running or frozen. */
  public Optional<SimNode> process(NodeId node) {
    return world.cluster().isUp(node) ? Optional.of(world.cluster().sim(node)) : Optional.empty();
  }

  public Optional<SimNode> controller() {
    return world.cluster().controller();
  }

  public SimScheduler scheduler() {
    return world.scheduler();
  }

  /** Runs until the condition is met. Throws a violation if that takes longer than {@code ms}. */
  public void await(Supplier<String> description, long ms, BooleanSupplier condition) {
    world.await(description, ms, condition);
  }

  /** Returns the statistics of the run so far, with the workload's own counters. */
  public Stats stats(Map<String, Long> ofWorkload) {
    RunCounts counts = world.counts();
    var others = new TreeMap<>(ofWorkload);
    others.putAll(counts.faults());
    others.put("disks damaged", counts.damagedDisks);
    others.put("reassignment requests", counts.reassignments);
    return new Stats(
        scheduler().steps(),
        counts.committed,
        counts.elections,
        world.links().streams().messages(),
        world.nowMs(),
        others);
  }
}

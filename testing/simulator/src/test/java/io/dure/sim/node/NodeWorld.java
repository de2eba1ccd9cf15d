package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.memory.Budget;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One run with nodes, disks, streams, and producers and consumers of several topics. After a phase
 * with faults, all faults end, and the cluster must make progress and converge. All replicas of a
 * node are checked after every turn of each of its event loops.
 *
 * <p>The next disk is damaged only after the previous broker has all committed records again. A
 * truncated file looks like a torn write, so it is injected only while the other brokers have all
 * committed records and the log has no uncommitted ones. A batch whose length and content are both
 * corrupt looks the same, and is not injected. Nor is damage that startup misses in a log with
 * {@code durability=replicated} and uncommitted records, because it can require an operator.
 *
 * <p>Topics with {@code durability=replicated} must lose nothing while one machine at a time loses
 * power. When all do, these topics may lose only records that no replica had flushed, and must
 * elect leaders without an operator.
 *
 * <p>Some runs end by destroying most replicas of a partition, or most voters. A simulated operator
 * then follows the manual, with repeated and interrupted steps. Every partition must have a leader
 * within 20 s. Records may be lost only if too few complete replicas remained and the most advanced
 * one lacked them.
 */
final class NodeWorld {
  static final long FAULT_PHASE_MS = Switches.ALWAYS_RECOVER ? 300 : 6_000;

  private final SimScheduler scheduler;
  private final SimRng rng;
  private final SimRng placementRng;
  private final Trace trace;
  private final NodeFaults faults;
  private final LoadBalancing loadBalancing;
  private final List<NodeId> nodes;
  private final Map<NodeId, SimDisk> disks = new TreeMap<>();
  private final ClusterState cluster;
  private final NodeProcesses processes;
  private final NodeLinks links;
  private final NodeFaultInjector faultInjector;
  private final FullDiskInjector fullDisks;
  private final ShutdownInjector shutdowns;
  private final DiskDamageInjector damagedDisks;
  private final DiskStalls stalls;
  private final LongPartitions longPartitions;
  private final EndOffsetReaders ends;
  private final Operators operators;
  private final RestoreWorkload restores;
  private final AclWorkload acls;
  private final Addresses addresses;
  private final LostReplicasScenario lostReplicas;
  private final LostVotersScenario lostVoters;
  private final PageCacheLossScenario pageCacheLosses;
  private final CommittedLogs committed = new CommittedLogs();
  private final DurabilityChecker durability = new DurabilityChecker(disks);
  private final Observer observer;
  private final TopicWorkload topics;
  private final Clients clients;
  private final RunCounts counts = new RunCounts();
  private boolean checksReplicas = true;
  private boolean mayHaveDiskFaults = true;
  private boolean faultsEnded;
  private final BudgetScenario budgets;

  NodeWorld(long seed, Trace.Sink sink, Map<Budget, Long> memoryLimits) {
    this(new SimScheduler(), seed, sink, memoryLimits, OptionalInt.empty(), NodeFaults::pick);
  }

  /**
   * @param nodeCount empty for a random number from three to five
   */
  NodeWorld(
      SimScheduler scheduler,
      long seed,
      Trace.Sink sink,
      Map<Budget, Long> memoryLimits,
      OptionalInt nodeCount,
      Function<SimRng, NodeFaults> rates) {
    this.scheduler = scheduler;
    this.budgets = new BudgetScenario(this, new SimRng(seed ^ 0xB0D6E7L));
    this.rng = new SimRng(seed);
    this.placementRng = new SimRng(seed ^ 0xBA1A4CEL);
    var configuration = new NodeConfiguration(new SimRng(seed ^ 0xD12EC7L));
    this.loadBalancing = new LoadBalancing(seed);
    this.trace = new Trace(scheduler, sink);
    this.faults = rates.apply(rng);
    var processors = new Processors(new SimRng(seed ^ 0xC02E5L), 1 + rng.below(2));
    var ids = new ArrayList<NodeId>();
    for (int i = 1; i <= nodeCount.orElse(rng.below(6) == 0 ? 5 : 3); i++) {
      ids.add(new NodeId(i));
    }
    this.nodes = List.copyOf(ids);
    this.cluster = new ClusterState(nodes);
    List<NodeId> founders =
        nodes.stream().limit(rng.below(3) == 0 ? 1 + rng.below(2) : nodes.size()).toList();
    nodes.forEach(node -> disks.put(node, new SimDisk(rng.split())));
    this.addresses = new Addresses(scheduler, new SimRng(seed ^ 0xADD2E55L), nodes, cluster::isUp);
    var sites = new Sites(new SimRng(seed ^ 0x517E5L), nodes.size());
    this.links = new NodeLinks(this, rng.split(), sites);
    this.processes =
        new NodeProcesses(this, rng, configuration, processors, sites, founders, memoryLimits);
    this.faultInjector = new NodeFaultInjector(this, scheduler, rng.split(), faults);
    this.fullDisks =
        new FullDiskInjector(disks, scheduler, new SimRng(seed ^ 0xF0115L), counts, this::log);
    this.shutdowns = new ShutdownInjector(this, scheduler, new SimRng(seed ^ 0x5709L));
    this.damagedDisks =
        new DiskDamageInjector(
            this, disks, committed, durability, scheduler, new SimRng(seed ^ 0xDA3A6EDL));
    this.stalls = new DiskStalls(this, scheduler, new SimRng(seed ^ 0x57A11L));
    this.longPartitions = new LongPartitions(this, scheduler, new SimRng(seed ^ 0x10C07L));
    this.ends = new EndOffsetReaders(this, scheduler, new SimRng(seed ^ 0xE4D5L));
    this.operators = new Operators(this, scheduler, new SimRng(seed ^ 0x09E2A702L));
    this.restores = new RestoreWorkload(this, scheduler, new SimRng(seed ^ 0x2E5702EL), fullDisks);
    this.acls = new AclWorkload(this, scheduler, new SimRng(seed ^ 0xACCE551157L));
    var losses = new PermittedLosses(committed);
    this.lostReplicas =
        new LostReplicasScenario(this, scheduler, new SimRng(seed ^ 0x105C0B1E5L), disks, losses);
    this.lostVoters =
        new LostVotersScenario(this, scheduler, new SimRng(seed ^ 0x105E707E25L), disks, losses);
    this.pageCacheLosses =
        new PageCacheLossScenario(
            this,
            scheduler,
            new SimRng(seed ^ 0x3E3021L),
            losses,
            committed,
            durability,
            damagedDisks.minReplicas() > 1);
    this.observer = new Observer(this, committed, durability, losses);
    this.topics =
        new TopicWorkload(this, rng, placementRng, durability, damagedDisks, pageCacheLosses);
    this.clients =
        new Clients(this, scheduler, rng, committed, durability, addresses, ends, pageCacheLosses);
    durability.register(
        PartitionId.METADATA, "__cluster_metadata-0", founders.size() / 2 + 1, false);
  }

  // ---- the parts ----

  List<NodeId> nodes() {
    return nodes;
  }

  SimScheduler scheduler() {
    return scheduler;
  }

  ClusterState cluster() {
    return cluster;
  }

  NodeProcesses processes() {
    return processes;
  }

  NodeLinks links() {
    return links;
  }

  Addresses addresses() {
    return addresses;
  }

  NodeFaults faults() {
    return faults;
  }

  DiskDamageInjector damagedDisks() {
    return damagedDisks;
  }

  PageCacheLossScenario pageCacheLosses() {
    return pageCacheLosses;
  }

  LoadBalancing loadBalancing() {
    return loadBalancing;
  }

  Operators operators() {
    return operators;
  }

  TopicWorkload topics() {
    return topics;
  }

  RestoreWorkload restores() {
    return restores;
  }

  AclWorkload acls() {
    return acls;
  }

  Clients clients() {
    return clients;
  }

  Observer observer() {
    return observer;
  }

  CommittedLogs committed() {
    return committed;
  }

  DurabilityChecker durability() {
    return durability;
  }

  RunCounts counts() {
    return counts;
  }

  SimDisk disk(NodeId node) {
    return disks.get(node);
  }

  // ---- the phases ----

  void skipReplicaChecks() {
    checksReplicas = false;
  }

  void forbidDiskFaults() {
    mayHaveDiskFaults = false;
  }

  boolean mayHaveDiskFaults() {
    return mayHaveDiskFaults;
  }

  boolean checksReplicas() {
    return checksReplicas;
  }

  /** Runs the faults for a workload that has its own clients and keeps its topics. */
  void runFaults(List<PartitionId> partitions, long ms, Runnable onEnd) {
    beginFaults(partitions);
    scheduler.runForMs(ms);
    endFaults();
    onEnd.run();
    links.awaitConnected();
    if (checksReplicas) {
      stalls.awaitReturn();
      longPartitions.run();
    }
  }

  void beginFaults(List<PartitionId> partitions) {
    log("the faults begin");
    faultsEnded = false;
    faultInjector.begin(partitions);
    fullDisks.begin();
    shutdowns.begin();
    if (checksReplicas) {
      damagedDisks.begin();
      stalls.begin();
    }
  }

  void run() {
    processes.start(FaultyCluster.Listener.NONE);
    topics.create(2);
    topics.create(1);
    scheduler.afterMs(1, clients::drive);
    faultInjector.begin();
    fullDisks.begin();
    shutdowns.begin();
    damagedDisks.begin();
    stalls.begin();
    ends.begin();
    operators.begin();
    restores.begin();
    acls.begin();
    scheduler.runForMs(FAULT_PHASE_MS);
    endFaults();
    restores.end();
    links.awaitConnected();
    stalls.awaitReturn();
    longPartitions.run();
    new ConvergenceCheck(this, committed).check();
    acls.check();
    new FailoverCheck(this, longPartitions.happened()).check(placementRng.pick(nodes));
    if (stalls.check()) {
      new ConvergenceCheck(this, committed).check();
    }
    if (runLossScenarios()) {
      new ConvergenceCheck(this, committed).check();
    }
    budgets.run();
  }

  /** Runs the scenarios that lose committed data, and returns whether any of them took place. */
  private boolean runLossScenarios() {
    if (pageCacheLosses.isEnabled()) {
      return pageCacheLosses.run();
    }
    boolean replicasWereLost = lostReplicas.run();
    boolean votersWereLost = lostVoters.run();
    return replicasWereLost || votersWereLost;
  }

  void endFaults() {
    faultInjector.end();
    fullDisks.end();
    shutdowns.end();
    damagedDisks.end();
    stalls.end();
    operators.end();
    acls.end();
    faultsEnded = true;
    links.streams().unblockAll();
    addresses.settle();
    clients.drain();
    processes.endFaults();
    log("all faults end");
  }

  boolean haveFaultsEnded() {
    return faultsEnded;
  }

  void crash(NodeId node) {
    faultInjector.crash(node);
  }

  void restartLater(NodeId node) {
    faultInjector.restartLater(node);
  }

  // ---- used by the checks ----

  int minReplicas() {
    return checksReplicas ? damagedDisks.minReplicas() : 1;
  }

  boolean wasEndOffsetReported(PartitionId partition, long sinceMs) {
    return ends.wasReportedSince(partition, sinceMs);
  }

  /** Returns true if the controller plans no further moves to balance disk usage and traffic. */
  boolean isLoadBalanced() {
    return loadBalancing.isSettled(cluster.controller());
  }

  /** Returns true if every node's metadata has the current addresses of all nodes. */
  boolean areAllAdvertised() {
    return nodes.stream()
        .allMatch(node -> addresses.areAdvertised(cluster.sim(node).node().image(), nodes));
  }

  boolean areAllDisksRecovered() {
    return nodes.stream().noneMatch(damagedDisks::isDamaged);
  }

  void await(String description, long ms, BooleanSupplier condition) {
    await(() -> description, ms, condition);
  }

  void await(Supplier<String> description, long ms, BooleanSupplier condition) {
    long untilUs = scheduler.nowUs() + ms * 1000;
    while (!condition.getAsBoolean()) {
      if (scheduler.nowUs() > untilUs) {
        throw new Violation(
            "no progress: timed out after " + ms + " ms waiting for: " + description.get());
      }
      // Some conditions read all logs, so the polling interval grows with the time waited.
      long leftMs = (untilUs - scheduler.nowUs()) / 1000;
      scheduler.runForMs(Math.clamp(Math.min((ms - leftMs) / 10, leftMs), 5, 50));
    }
  }

  // ---- the trace ----

  void log(String description) {
    trace.log("world", () -> description);
  }

  void log(NodeId node, String description) {
    trace.log("n" + node.value(), () -> description);
  }

  long nowMs() {
    return scheduler.nowMs();
  }

  void trace(NodeIncarnation incarnation, PartitionId partition, Supplier<String> description) {
    trace.log(
        "n" + incarnation.node().value(),
        () -> topics.nameOf(partition) + ": " + description.get());
  }
}

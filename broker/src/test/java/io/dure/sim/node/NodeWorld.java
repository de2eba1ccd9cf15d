package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.NodeCluster;
import io.dure.broker.request.ClientAddresses;
import io.dure.config.StorageKeys;
import io.dure.durability.DirectLimits;
import io.dure.memory.Budget;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.NodeProbe;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One run with nodes, disks, streams, and producers and consumers of several topics. After a phase
 * with faults, all faults end, and the cluster must make progress and converge. All replicas of a
 * node are checked after every turn of each of its event loops.
 */
final class NodeWorld {
  /** Small journal files, so that they are reused quickly. */
  private static final JournalSettings JOURNAL = new JournalSettings(48 << 10, 2, 400);

  /**
   * In half of the runs, logs often enter and leave direct writes, and run out of memory for them.
   */
  private static final List<DirectSettings> DIRECT =
      List.of(
          DirectSettings.of(0),
          DirectSettings.of(0),
          DirectSettings.of(0),
          new DirectSettings(32 << 10, 512, 2_000, new DirectLimits(3, 1)),
          new DirectSettings(8 << 10, 512, 700, new DirectLimits(2, 200)),
          new DirectSettings(64 << 10, 1_024, 300, new DirectLimits(8, 250)));

  static final long FAULT_PHASE_MS = Switches.ALWAYS_RECOVER ? 300 : 6_000;

  private final SimScheduler scheduler = new SimScheduler();
  private final SimRng rng;
  private final SimRng placementRng;
  private final Trace trace;
  private final NodeFaults faults;
  private final LoadBalancing loadBalancing;
  private final List<NodeId> nodes;

  /** The initial voters. The other nodes become voters automatically. */
  private List<NodeId> founders;

  private final Map<NodeId, SimDisk> disks = new TreeMap<>();
  private final Map<NodeId, SimNode> sims = new TreeMap<>();
  private final Map<NodeId, NodeIncarnation> incarnations = new HashMap<>();
  private final Map<NodeId, NodeCluster> clusters = new HashMap<>();
  private final Streams streams;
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
  private final Sites sites;
  private final PermittedLosses losses;
  private final LostReplicasScenario lostReplicas;
  private final LostVotersScenario lostVoters;
  private final PageCacheLossScenario pageCacheLosses;

  /**
   * Nodes that started a controlled shutdown and are still running. They are not chosen as leaders
   * in this incarnation.
   */
  private final Set<NodeId> stopping = new HashSet<>();

  private final CommittedLogs committed = new CommittedLogs();
  private final DurabilityChecker durability = new DurabilityChecker(disks);
  private final Observer observer;
  private final TopicWorkload topics;
  private final Clients clients;
  private final Counts counts = new Counts();
  private FaultyCluster.Listener listener = FaultyCluster.Listener.NONE;
  private boolean checksReplicas = true;
  private boolean founded;
  private boolean faultsEnded;
  private final Processors processors;
  private final DirectSettings direct;
  private final Map<Budget, Long> memoryLimits;
  private final BudgetScenario budgets;

  /** The event counters of a run. */
  static final class Counts {
    long committed;
    long acknowledged;
    long elections;
    long truncations;
    long kills;
    long shutdowns;
    long powerLosses;
    long failedFlushes;
    long failedReplicas;
    long freezes;
    long blockedLinks;
    long breaks;
    long topics;
    long reads;
    long deletions;
    long reassignments;
    long brokerStateChanges;
    long aclChanges;
    long restores;
    long compactions;
    long voterChanges;
    long damagedDisks;
    long damagedStops;
    long recoveries;
    long metadataRecoveries;
  }

  NodeWorld(long seed, Trace.Sink sink, Map<Budget, Long> memoryLimits) {
    this(seed, sink, memoryLimits, NodeFaults::pick);
  }

  NodeWorld(
      long seed,
      Trace.Sink sink,
      Map<Budget, Long> memoryLimits,
      Function<SimRng, NodeFaults> rates) {
    this.memoryLimits = memoryLimits;
    this.budgets = new BudgetScenario(this, new SimRng(seed ^ 0xB0D6E7L));
    this.rng = new SimRng(seed);
    this.placementRng = new SimRng(seed ^ 0xBA1A4CEL);
    this.direct = new SimRng(seed ^ 0xD12EC7L).pick(DIRECT);
    this.loadBalancing = new LoadBalancing(seed);
    this.trace = new Trace(scheduler, sink);
    this.faults = rates.apply(rng);
    this.processors = new Processors(new SimRng(seed ^ 0xC02E5L), 1 + rng.below(2));
    var ids = new ArrayList<NodeId>();
    for (int i = 1; i <= (rng.below(6) == 0 ? 5 : 3); i++) {
      ids.add(new NodeId(i));
    }
    this.nodes = List.copyOf(ids);
    this.founders = nodes.subList(0, rng.below(3) == 0 ? 1 + rng.below(2) : nodes.size());
    nodes.forEach(node -> disks.put(node, new SimDisk(rng.split())));
    if (direct.cacheBytes() > 0) {
      disks.values().forEach(SimDisk::cacheOnlyReads);
    }
    this.addresses = new Addresses(scheduler, new SimRng(seed ^ 0xADD2E55L), nodes, this::isUp);
    this.sites = new Sites(new SimRng(seed ^ 0x517E5L), nodes.size());
    this.streams =
        new Streams(
            scheduler, rng.split(), sites.links(), addresses, this::receive, this::connected);
    this.faultInjector = new NodeFaultInjector(this, scheduler, rng.split(), faults);
    this.fullDisks = new FullDiskInjector(disks, scheduler, new SimRng(seed ^ 0xF0115L), this::log);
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
    this.losses = new PermittedLosses(committed);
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

  Observer observer() {
    return observer;
  }

  TopicWorkload topics() {
    return topics;
  }

  RestoreWorkload restores() {
    return restores;
  }

  Clients clients() {
    return clients;
  }

  int minReplicas() {
    return checksReplicas ? damagedDisks.minReplicas() : 1;
  }

  boolean wasDamaged(NodeId node) {
    return damagedDisks.wasDamaged(node);
  }

  SimDisk disk(NodeId node) {
    return disks.get(node);
  }

  Streams streams() {
    return streams;
  }

  Addresses addresses() {
    return addresses;
  }

  CommittedLogs committed() {
    return committed;
  }

  Counts counts() {
    return counts;
  }

  SimScheduler scheduler() {
    return scheduler;
  }

  long messages() {
    return streams.messages();
  }

  NodeFaults faults() {
    return faults;
  }

  /** Starts all nodes and waits for a controller. */
  void start(FaultyCluster.Listener ofNodes) {
    listener = ofNodes;
    log("%d nodes with %s, %s".formatted(nodes.size(), processors, faults));
    log(sites.toString());
    nodes.forEach(this::bringUp);
    await("a controller", 5_000, () -> controller().isPresent());
    founded = true;
  }

  void skipReplicaChecks() {
    checksReplicas = false;
  }

  /** Runs the faults for a workload that has its own clients and keeps its topics. */
  void runFaults(List<PartitionId> partitions, long ms, Runnable onEnd) {
    faultInjector.begin(partitions);
    fullDisks.begin();
    shutdowns.begin();
    if (checksReplicas) {
      damagedDisks.begin();
      stalls.begin();
    }
    scheduler.runForMs(ms);
    endFaults();
    onEnd.run();
    awaitLinks();
    if (checksReplicas) {
      stalls.awaitReturn();
      longPartitions.run();
    }
  }

  void run() {
    start(FaultyCluster.Listener.NONE);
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
    awaitLinks();
    stalls.awaitReturn();
    longPartitions.run();
    new ConvergenceCheck(this, committed).check();
    acls.check();
    new FailoverCheck(this, longPartitions.happened()).check(placementRng.pick(nodes));
    if (stalls.check()) {
      new ConvergenceCheck(this, committed).check();
    }
    if (pageCacheLosses.isEnabled()
        ? pageCacheLosses.run()
        : lostReplicas.run() | lostVoters.run()) {
      new ConvergenceCheck(this, committed).check();
    }
    budgets.run();
  }

  // ---- used by the convergence checks ----

  List<NodeId> nodes() {
    return nodes;
  }

  SimNode sim(NodeId node) {
    return sims.get(node);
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

  /** Returns the recovery command as an operator would run it against this broker. */
  RecoveryCommand recoveryCommand(NodeId node) {
    return new RecoveryCommand(sims.get(node), clusters.get(node), line -> log(node, line));
  }

  /** Records a forced metadata recovery: this node is the only voter, and the others follow it. */
  void onMetadataRecovered(NodeId node) {
    founders = List.of(node);
    acls.reset();
  }

  /** Records that the disk is about to lose data. */
  void onDiskDamaged(NodeId node) {
    durability.damaged(node);
  }

  void onDiskRecovered(NodeId node) {
    durability.onRecovered(node);
  }

  boolean wasEndOffsetReported(PartitionId partition, long sinceMs) {
    return ends.wasReportedSince(partition, sinceMs);
  }

  /** Returns true if the controller plans no further moves to balance disk usage and traffic. */
  boolean isLoadBalanced() {
    return loadBalancing.isSettled(controller());
  }

  /** Returns the controller's last description of the balance. */
  String balance() {
    return loadBalancing.lastResponse();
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

  void corruptHealthyDisk() {
    damagedDisks.corruptHealthyDisk();
  }

  void log(String description) {
    trace.log("world", () -> description);
  }

  void log(NodeId node, String description) {
    trace.log("n" + node.value(), () -> description);
  }

  long nowMs() {
    return scheduler.nowMs();
  }

  private void endFaults() {
    faultInjector.end();
    fullDisks.end();
    shutdowns.end();
    damagedDisks.end();
    stalls.end();
    operators.end();
    acls.end();
    faultsEnded = true;
    streams.unblockAll();
    addresses.settle();
    clients.drain();
    for (NodeId node : nodes) {
      disks.get(node).failFlushAfter(-1);
      boolean failed =
          isUp(node)
              && (NodeProbe.hasFailed(sims.get(node).node())
                  || disks.get(node).hasFailedSegmentFlush());
      if (failed) {
        counts.failedReplicas++;
      }
      if (failed || isUp(node) && stopping.contains(node)) {
        bringDown(node, false); // as an operator would
      }
      if (isUp(node)) {
        sims.get(node).thaw();
      } else {
        bringUp(node);
      }
    }
    log("all faults end");
  }

  // ---- nodes ----

  /**
   * Returns true if a node with an empty disk may act as a founding voter, which it may until the
   * first election.
   */
  boolean founding() {
    return !founded;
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

  /** Returns true if every node's metadata has the current addresses of all nodes. */
  boolean areAllAdvertised() {
    return nodes.stream()
        .allMatch(node -> addresses.areAdvertised(sims.get(node).node().image(), nodes));
  }

  int moves() {
    return addresses.moves();
  }

  boolean areAllComplete() {
    return nodes.stream()
        .allMatch(node ->
            isUp(node)
                && NodeProbe.hasOpenedAll(sims.get(node).node(), node)
                && NodeProbe.isComplete(sims.get(node).node()));
  }

  boolean areAllDisksRecovered() {
    return nodes.stream().noneMatch(damagedDisks::isDamaged);
  }

  String describeMissingData() {
    return damagedDisks.describeMissingData();
  }

  NodeIncarnation incarnation(NodeId node) {
    return incarnations.get(node);
  }

  void bringUp(NodeId node) {
    if (isUp(node)) {
      return;
    }
    NodeIncarnation incarnation =
        new NodeIncarnation(
            node, incarnations.containsKey(node) ? incarnations.get(node).number() + 1 : 1);
    incarnations.put(node, incarnation);
    stopping.remove(node);
    log(node, "starts incarnation " + incarnation.number());
    SimNode sim;
    try {
      sim =
          new SimNode(
              node,
              founders,
              processors.loops(),
              scheduler,
              rng.split(),
              disks.get(node),
              streams,
              settings ->
                  Modified.of(
                          loadBalancing.tuned(
                              addresses.started(
                                  sites.links().placed(settings), incarnation.number() > 1)))
                      .with(StorageKeys.SNAPSHOT_RECORDS, 30)
                      .with(NodeSettings::founding, founding())
                      .with(NodeSettings::openBatchSize, 1)
                      .with(NodeSettings::idleMs, 2_000)
                      .with(NodeSettings::recoveryBacklogBytes, 4_000)
                      .with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, 400L)
                      .with(NodeSettings::journal, JOURNAL)
                      .with(NodeSettings::direct, direct)
                      .with(NodeSettings::started, "log.segment.bytes", operators.segmentBytes())
                      .with(NodeSettings::started, RestoreWorkload.WINDOW, restores.windowMs())
                      .with(StorageKeys.DISK_RESERVE_BYTES, FullDiskInjector.RESERVE_BYTES)
                      .with(StorageKeys.RETENTION_CHECK_MS, 100L)
                      .with(StorageKeys.COMPACTION_CHECK_MS, 50L)
                      .with(StorageKeys.SCRUB_INTERVAL_MS, 500L)
                      .get(),
              loadBalancing.tuned(faults.timeouts()),
              memoryLimits);
    } catch (DiskException e) {
      log(node, "cannot start: " + e.getMessage());
      onFatalError(node);
      return;
    }
    sims.put(node, sim);
    log(
        node,
        "listens on %s, machine %d"
            .formatted(addresses.addressOf(node), addresses.machineOf(node)));
    sim.node().onImage(_ -> restores.onImage(sim.node().completeImage()));
    clusters.put(
        node,
        NodeCluster.of(
            node, sim.node(), sim.clock(), new SimRng(0), ClientAddresses.SINGLE_LISTENER));
    observer.started(node);
    acls.started(incarnation, clusters.get(node));
    listener.onStart(sim, clusters.get(node));
    sim.maxFlushUs(faults.maxFlushMs() * 1000L);
    sim.turnUs(processors::turnUs);
    sim.afterEachTurn(() -> {
      if (checksReplicas) {
        disks.get(node).inspect(() -> observer.inspect(incarnation, sim));
        acls.checkBroker(incarnation);
        BudgetScenario.check(sim);
      }
      disks.get(node).inspect(() -> listener.afterTurn(sim));
    });
    sim.onFatal(() -> {
      log(node, "stops: " + sim.fatal().orElse(""));
      streams.ended(node, false);
      onFatalError(node);
    });
    sim.start();
    streams.started(sim);
  }

  private void onFatalError(NodeId node) {
    if (damagedDisks.isDamaged(node)) {
      counts.damagedStops++;
    } else {
      counts.failedFlushes++;
    }
    disks.get(node).crashProcess();
    scheduler.afterMs(rng.between(1, faults.maxDownMs()), () -> bringUp(node));
  }

  void restartLater(NodeId node) {
    faultInjector.restartLater(node);
  }

  /** Kills a process whose machine disappears without closing its connections. */
  void vanish(NodeId node) {
    log(node, "disappears");
    sims.get(node).die();
    streams.ended(node, true);
    disks.get(node).crashProcess();
  }

  void bringDown(NodeId node, boolean mayLosePower) {
    boolean power =
        mayLosePower && pageCacheLosses.isPowerLossAllowed(damagedDisks.isDamaged(node));
    log(node, power ? "loses power" : "is killed");
    sims.get(node).die();
    streams.ended(node, power && addresses.changesMachines() && rng.below(2) == 0);
    if (power) {
      counts.powerLosses++;
      durability.losesPower(node);
      disks.get(node).crash();
    } else {
      counts.kills++;
      disks.get(node).crashProcess();
    }
  }

  /**
   * Starts a controlled shutdown, as SIGTERM does. The node hands over its leaderships within the
   * timeout and then exits, unless {@code ends} is false.
   */
  void stop(NodeId node, long withinMs, boolean ends) {
    SimNode sim = sims.get(node);
    log(node, "starts a controlled shutdown" + (ends ? "" : ", but will not exit"));
    counts.shutdowns++;
    stopping.add(node);
    sim.node()
        .handOver(
            withinMs,
            () ->
                scheduler.afterUs(
                    1,
                    () -> {
                      if (ends && !faultsEnded && !sim.isDead()) {
                        bringDown(node, false);
                        faultInjector.restartLater(node);
                      }
                    }));
  }

  void freeze(NodeId node) {
    log(node, "freezes");
    counts.freezes++;
    sims.get(node).freeze();
  }

  void thaw(NodeId node, SimNode frozen) {
    if (!frozen.isDead() && frozen.isFrozen()) {
      log(node, "resumes");
      frozen.thaw();
    }
  }

  void failFlush(NodeId node, int after) {
    disks.get(node).failFlushAfter(after);
  }

  // ---- streams ----

  private void receive(NodeId from, NodeId to, int connection, byte[] frame) {
    damagedDisks.onMessage(from, to);
    sims.get(to).receive(from, connection, frame);
  }

  /**
   * Models the handshake, in which the connecting node learns which of its incarnations the peer
   * has seen.
   */
  private void connected(NodeId from, NodeId to) {
    damagedDisks.connected(from, to);
    sims.get(to)
        .node()
        .findMissingProcess(from, sims.get(from).node().directoryHistory())
        .ifPresent(process -> {
          sims.get(from).node().onProcessKnownToPeer(process);
          damagedDisks.onMissingIncarnation(from);
        });
    sims.get(from).node().peerConnected(to);
  }

  void breakStream(NodeId from, NodeId to) {
    if (streams.breakStream(from, to)) {
      counts.breaks++;
      log(from, "its stream to n" + to.value() + " breaks");
    }
  }

  void killStream(NodeId from, NodeId to) {
    counts.breaks++;
    log(from, "a stream to n" + to.value() + " loses all packets");
    streams.kill(from, to);
  }

  /** The faults have left dead streams and attempts to reach former machines. */
  private void awaitLinks() {
    await(
        "all running nodes are connected",
        Liveness.LIMIT_MS,
        () -> {
          List<NodeId> running = nodes.stream().filter(this::isUp).toList();
          return running.stream()
              .allMatch(from ->
                  running.stream().allMatch(to -> to.equals(from) || streams.works(from, to)));
        });
  }

  void pause(NodeId from, NodeId to, long ms) {
    streams.pause(from, to, ms);
  }

  void block(NodeId from, NodeId to) {
    counts.blockedLinks++;
    log(from, "cannot send to n" + to.value());
    streams.block(from, to);
  }

  void unblock(NodeId from, NodeId to) {
    log(from, "can send to n" + to.value() + " again");
    streams.unblock(from, to);
  }

  // ---- topics and clients ----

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

  void trace(NodeIncarnation incarnation, PartitionId partition, Supplier<String> description) {
    trace.log(
        "n" + incarnation.node().value(),
        () -> topics.nameOf(partition) + ": " + description.get());
  }
}

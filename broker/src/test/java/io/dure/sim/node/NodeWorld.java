package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.NodeCluster;
import io.dure.broker.request.ClientAddresses;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.NodeProbe;
import io.dure.runtime.settings.JournalSettings;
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
import java.util.function.Supplier;

/**
 * One run: nodes, disks, streams, producers and readers of several topics, and trouble; then all is
 * healed, and progress and equality are demanded. Every turn of every loop is followed by a look at
 * all replicas of its node.
 */
final class NodeWorld {
  /** Small files, so that they are soon used again. */
  private static final JournalSettings JOURNAL = new JournalSettings(48 << 10, 2, 400);

  private static final long TROUBLE_MS = Switches.ALWAYS_RECOVER ? 300 : 6_000;

  private final SimScheduler scheduler = new SimScheduler();
  private final SimRng rng;
  private final SimRng chance;
  private final Trace trace;
  private final NodeFaults faults;
  private final Weighing weighing;
  private final List<NodeId> nodes;

  /** Who votes at first; the others become voters by themselves. */
  private List<NodeId> founders;

  private final Map<NodeId, SimDisk> disks = new TreeMap<>();
  private final Map<NodeId, SimNode> sims = new TreeMap<>();
  private final Map<NodeId, Life> lives = new HashMap<>();
  private final Map<NodeId, NodeCluster> clusters = new HashMap<>();
  private final Streams streams;
  private final NodeTrouble trouble;
  private final FullDisks fullDisks;
  private final Stops stops;
  private final DamagedDisks damagedDisks;
  private final LongCuts longCuts;
  private final Ends ends;
  private final Operators operators;
  private final AccessLists accessLists;
  private final Addresses addresses;
  private final PermittedLosses losses;
  private final LostCopies lostCopies;
  private final LostVoters lostVoters;
  private final MemoryLosses memoryLosses;

  /** They were told to stop and live on: nobody wants them to lead in this life. */
  private final Set<NodeId> stopping = new HashSet<>();

  private final CommittedLogs committed = new CommittedLogs();
  private final Durability durability = new Durability(disks);
  private final Observer observer;
  private final Topics topics;
  private final Clients clients;
  private final Counts counts = new Counts();
  private boolean founded;
  private boolean healed;
  private final int loops;

  /** What happened how often. */
  static final class Counts {
    long committed;
    long acknowledged;
    long elections;
    long truncations;
    long kills;
    long stops;
    long powerCuts;
    long failedFlushes;
    long failedReplicas;
    long freezes;
    long cuts;
    long breaks;
    long topics;
    long reads;
    long deletions;
    long reassignments;
    long restated;
    long rights;
    long compactions;
    long voterChanges;
    long damagedDisks;
    long damagedStops;
    long recoveries;
    long metadataRecoveries;
  }

  NodeWorld(long seed, Trace.Sink sink) {
    this.rng = new SimRng(seed);
    this.chance = new SimRng(seed ^ 0xBA1A4CEL);
    this.weighing = new Weighing(seed);
    this.trace = new Trace(scheduler, sink);
    this.faults = NodeFaults.pick(rng);
    this.loops = 1 + rng.below(2);
    var ids = new ArrayList<NodeId>();
    for (int i = 1; i <= (rng.below(6) == 0 ? 5 : 3); i++) {
      ids.add(new NodeId(i));
    }
    this.nodes = List.copyOf(ids);
    this.founders = nodes.subList(0, rng.below(3) == 0 ? 1 + rng.below(2) : nodes.size());
    nodes.forEach(node -> disks.put(node, new SimDisk(rng.split())));
    this.addresses = new Addresses(new SimRng(seed ^ 0xADD2E55L), nodes);
    this.streams =
        new Streams(
            scheduler, rng.split(), this::isUp, addresses::canDial, this::receive, this::connected);
    this.trouble = new NodeTrouble(this, scheduler, rng.split(), faults);
    this.fullDisks = new FullDisks(disks, scheduler, new SimRng(seed ^ 0xF0115L), this::say);
    this.stops = new Stops(this, scheduler, new SimRng(seed ^ 0x5709L));
    this.damagedDisks =
        new DamagedDisks(
            this, disks, committed, durability, scheduler, new SimRng(seed ^ 0xDA3A6EDL));
    this.longCuts = new LongCuts(this, scheduler, new SimRng(seed ^ 0x10C07L));
    this.ends = new Ends(this, scheduler, new SimRng(seed ^ 0xE4D5L));
    this.operators = new Operators(this, scheduler, new SimRng(seed ^ 0x09E2A702L));
    this.accessLists = new AccessLists(this, scheduler, new SimRng(seed ^ 0xACCE551157L));
    this.losses = new PermittedLosses(committed);
    this.lostCopies =
        new LostCopies(this, scheduler, new SimRng(seed ^ 0x105C0B1E5L), disks, losses);
    this.lostVoters =
        new LostVoters(this, scheduler, new SimRng(seed ^ 0x105E707E25L), disks, losses);
    this.memoryLosses =
        new MemoryLosses(
            this,
            scheduler,
            new SimRng(seed ^ 0x3E3021L),
            losses,
            committed,
            durability,
            damagedDisks.leastReplicas() > 1);
    this.observer = new Observer(this, committed, durability, losses);
    this.topics = new Topics(this, rng, chance, durability, damagedDisks, memoryLosses);
    this.clients =
        new Clients(this, scheduler, rng, committed, durability, addresses, ends, memoryLosses);
    durability.known(PartitionId.METADATA, "__cluster_metadata-0", founders.size() / 2 + 1, false);
  }

  Observer observer() {
    return observer;
  }

  Topics topics() {
    return topics;
  }

  Clients clients() {
    return clients;
  }

  boolean wasDamaged(NodeId node) {
    return damagedDisks.wasDamaged(node);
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

  void run() {
    say("%d nodes with %d loops each, %s".formatted(nodes.size(), loops, faults));
    nodes.forEach(this::bringUp);
    until("a controller", 5_000, () -> controller().isPresent());
    founded = true;
    topics.create(2);
    topics.create(1);
    scheduler.afterMs(1, clients::drive);
    trouble.begin();
    fullDisks.begin();
    stops.begin();
    damagedDisks.begin();
    ends.begin();
    operators.begin();
    accessLists.begin();
    scheduler.runForMs(TROUBLE_MS);
    heal();
    longCuts.run();
    new Healed(this, committed).check();
    accessLists.check();
    new OneAway(this, longCuts.happened()).check(chance.pick(nodes));
    if (memoryLosses.isOn() ? memoryLosses.run() : lostCopies.run() | lostVoters.run()) {
      new Healed(this, committed).check();
    }
  }

  // ---- what the checks after healing need ----

  List<NodeId> nodes() {
    return nodes;
  }

  SimNode sim(NodeId node) {
    return sims.get(node);
  }

  ClusterImage image() {
    return sims.get(nodes.getFirst()).node().image();
  }

  /** The newest committed metadata that any node knows, also one that has ended. */
  ClusterImage newestImage() {
    return sims.values().stream()
        .map(sim -> sim.node().image())
        .max(Comparator.comparingLong(ClusterImage::endOffset))
        .orElseThrow();
  }

  /** Whether a node that runs leads the partition, and its epoch is open. */
  boolean isLed(PartitionId partition) {
    return replicas(partition).stream().anyMatch(NodeProbe.Replica::open);
  }

  /** Those on nodes that run. */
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

  /** The recovery command, as a person gives it to that broker. */
  RecoveryCommand recoveryCommand(NodeId node) {
    return new RecoveryCommand(sims.get(node), clusters.get(node), line -> say(node, line));
  }

  /** The metadata were recovered: this node votes alone, and the others follow it. */
  void foundedAnewBy(NodeId node) {
    founders = List.of(node);
    accessLists.forget();
  }

  /** The disk is about to lose something. */
  void diskDamaged(NodeId node) {
    durability.damaged(node);
  }

  void diskWhole(NodeId node) {
    durability.whole(node);
  }

  boolean isEndTold(PartitionId partition, long sinceMs) {
    return ends.isTold(partition, sinceMs);
  }

  /** Whether the controller has nothing to move for the sake of disks and traffic either. */
  boolean isSettledByWeight() {
    return weighing.isSettled(controller());
  }

  /** The balance as the controller described it last. */
  String balance() {
    return weighing.last();
  }

  void until(String what, long ms, BooleanSupplier condition) {
    until(() -> what, ms, condition);
  }

  void until(Supplier<String> what, long ms, BooleanSupplier condition) {
    long untilUs = scheduler.nowUs() + ms * 1000;
    while (!condition.getAsBoolean()) {
      if (scheduler.nowUs() > untilUs) {
        throw new Violation("no progress: not within " + ms + " ms: " + what.get());
      }
      // Some conditions read all logs, so they are asked less often the longer it takes.
      long leftMs = (untilUs - scheduler.nowUs()) / 1000;
      scheduler.runForMs(Math.clamp(Math.min((ms - leftMs) / 10, leftMs), 5, 50));
    }
  }

  void rotWhileAllIsWell() {
    damagedDisks.rotWhileAllIsWell();
  }

  void say(String what) {
    trace.say("world", () -> what);
  }

  void say(NodeId node, String what) {
    trace.say("n" + node.value(), () -> what);
  }

  long nowMs() {
    return scheduler.nowMs();
  }

  private void heal() {
    trouble.end();
    fullDisks.end();
    stops.end();
    damagedDisks.end();
    operators.end();
    accessLists.end();
    healed = true;
    streams.mendAll();
    clients.drain();
    for (NodeId node : nodes) {
      disks.get(node).failFlushAfter(-1);
      boolean failed = isUp(node) && NodeProbe.hasFailed(sims.get(node).node());
      if (failed) {
        counts.failedReplicas++;
      }
      if (failed || isUp(node) && stopping.contains(node)) {
        bringDown(node, false); // as people do
      }
      if (isUp(node)) {
        sims.get(node).thaw();
      } else {
        bringUp(node);
      }
    }
    say("all is healed");
  }

  // ---- nodes ----

  /**
   * Whether a node with an empty disk may take itself for a founder: until somebody was elected.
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

  /** Whether a client finds all nodes, whichever of them it asks. */
  boolean allAreFound() {
    return nodes.stream().allMatch(node -> addresses.areTold(sims.get(node).node().image(), nodes));
  }

  int moves() {
    return addresses.moves();
  }

  boolean allDisksWhole() {
    return nodes.stream().noneMatch(damagedDisks::isDamaged);
  }

  String diskLacks() {
    return damagedDisks.lacks();
  }

  Life life(NodeId node) {
    return lives.get(node);
  }

  void bringUp(NodeId node) {
    if (isUp(node)) {
      return;
    }
    Life life = new Life(node, lives.containsKey(node) ? lives.get(node).number() + 1 : 1);
    lives.put(node, life);
    stopping.remove(node);
    say(node, "starts life " + life.number());
    SimNode sim;
    try {
      sim =
          new SimNode(
              node,
              founders,
              loops,
              scheduler,
              rng.split(),
              disks.get(node),
              streams::send,
              settings ->
                  weighing
                      .tuned(addresses.started(settings, life.number() > 1))
                      .withSnapshotRecords(30)
                      .withFounding(founding())
                      .withOpenedAtOnce(1)
                      .withRestMs(2_000)
                      .withUncleanRestartWaitMs(400)
                      .withJournal(JOURNAL)
                      .withStarted("log.segment.bytes", operators.segmentBytes())
                      .withDiskReserveBytes(FullDisks.RESERVE_BYTES)
                      .withRetentionCheckMs(100)
                      .withCompactionCheckMs(50)
                      .withScrubEveryMs(500),
              weighing.tuned(faults.pace()));
    } catch (DiskException e) {
      say(node, "cannot start: " + e.getMessage());
      diedOfItself(node);
      return;
    }
    sims.put(node, sim);
    say(node, "is at " + addresses.addressOf(node));
    addresses.onImage(node, sim.node().image());
    sim.node().onImage(image -> addresses.onImage(node, image));
    clusters.put(
        node,
        NodeCluster.of(node, sim.node(), sim.clock(), new SimRng(0), ClientAddresses.ONE_EACH));
    observer.started(node);
    accessLists.started(life, clusters.get(node));
    sim.longestFlushUs(faults.longestFlushMs() * 1000L);
    sim.observed(() -> {
      disks.get(node).inspect(() -> observer.look(life, sim));
      accessLists.look(life);
    });
    sim.onFatal(() -> {
      say(node, "stops: " + sim.fatal().orElse(""));
      streams.ended(node);
      diedOfItself(node);
    });
    sim.start();
    streams.started(node, nodes.stream().filter(each -> !each.equals(node)).toList());
  }

  private void diedOfItself(NodeId node) {
    if (damagedDisks.isDamaged(node)) {
      counts.damagedStops++;
    } else {
      counts.failedFlushes++;
    }
    disks.get(node).crashProcess();
    tellGone(node);
    scheduler.afterMs(rng.between(1, faults.longestDownMs()), () -> bringUp(node));
  }

  void backLater(NodeId node) {
    trouble.backLater(node);
  }

  void bringDown(NodeId node, boolean mayLosePower) {
    boolean power = mayLosePower && memoryLosses.isPowerCutAllowed(damagedDisks.isDamaged(node));
    say(node, power ? "loses power" : "is killed");
    sims.get(node).die();
    streams.ended(node);
    if (power) {
      counts.powerCuts++;
      durability.losesPower(node);
      disks.get(node).crash();
    } else {
      counts.kills++;
      disks.get(node).crashProcess();
    }
    tellGone(node);
  }

  /** As a signal does: it hands over what it leads, within so long, and ends, or should. */
  void stop(NodeId node, long withinMs, boolean ends) {
    SimNode sim = sims.get(node);
    say(node, "is told to stop" + (ends ? "" : ", but will not end"));
    counts.stops++;
    stopping.add(node);
    sim.node()
        .handOver(
            withinMs,
            () ->
                scheduler.afterUs(
                    1,
                    () -> {
                      if (ends && !healed && !sim.isDead()) {
                        bringDown(node, false);
                        trouble.backLater(node);
                      }
                    }));
  }

  /** Those that dial it while it is down are refused; a quick restart goes unnoticed. */
  private void tellGone(NodeId node) {
    Life life = lives.get(node);
    for (NodeId other : nodes) {
      scheduler.afterMs(
          rng.between(1, 40),
          () -> {
            if (isUp(other) && !isUp(node) && lives.get(node).equals(life)) {
              sims.get(other).node().peerGone(node);
            }
          });
    }
  }

  void freeze(NodeId node) {
    say(node, "freezes");
    counts.freezes++;
    sims.get(node).freeze();
  }

  void thaw(NodeId node, SimNode frozen) {
    if (!frozen.isDead() && frozen.isFrozen()) {
      say(node, "goes on");
      frozen.thaw();
    }
  }

  void failFlush(NodeId node, int after) {
    disks.get(node).failFlushAfter(after);
  }

  // ---- streams ----

  private void receive(NodeId from, NodeId to, byte[] frame) {
    damagedDisks.heard(from, to);
    sims.get(to).receive(from, frame);
  }

  /** As two nodes greet each other, the one that dials is told what the other knows of it. */
  private void connected(NodeId from, NodeId to) {
    addresses.onHello(to, from);
    damagedDisks.connected(from, to);
    sims.get(to)
        .node()
        .missingLife(from, sims.get(from).node().lives())
        .ifPresent(process -> {
          sims.get(from).node().livedOn(process);
          damagedDisks.toldOfMissingProcess(from);
        });
    sims.get(from).node().peerConnected(to);
  }

  void breakStream(NodeId from, NodeId to) {
    if (streams.breakOff(from, to)) {
      counts.breaks++;
      say(from, "its stream to n" + to.value() + " breaks");
    }
  }

  void pause(NodeId from, NodeId to, long ms) {
    streams.pause(from, to, ms);
  }

  void cut(NodeId from, NodeId to) {
    counts.cuts++;
    say(from, "is cut off from n" + to.value() + ", one way");
    streams.cut(from, to);
  }

  void mend(NodeId from, NodeId to) {
    say(from, "reaches n" + to.value() + " again");
    streams.mend(from, to);
  }

  // ---- topics and clients ----

  Optional<NodeId> controllerNode() {
    return controller().map(SimNode::id);
  }

  /** All that is committed, as far as a controller knows it; empty while there is none. */
  Optional<ClusterImage> committedImage() {
    return controller().map(sim -> sim.node().image());
  }

  Optional<SimNode> controller() {
    return sims.values().stream()
        .filter(sim -> !sim.isDead() && !sim.isFrozen())
        .filter(sim -> sim.node().metadata().controllerHere())
        .findFirst();
  }

  void trace(Life life, PartitionId partition, Supplier<String> what) {
    trace.say("n" + life.node().value(), () -> topics.nameOf(partition) + ": " + what.get());
  }
}

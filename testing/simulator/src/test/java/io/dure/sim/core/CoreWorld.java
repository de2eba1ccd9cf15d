package io.dure.sim.core;

import io.dure.base.CheckFailed;
import io.dure.base.NodeId;
import io.dure.quorum.QuorumSettings;
import io.dure.quorum.QuorumState;
import io.dure.quorum.VoterSets;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaSettings;
import io.dure.replication.ReplicaState;
import io.dure.sim.EventCounts;
import io.dure.sim.Invariant;
import io.dure.sim.SimNetwork;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * One run of nodes with their cores: a phase with faults, then a phase without. The invariants
 * receive every fact as it occurs. In the second phase the cluster must make progress, and at the
 * end all logs must be equal.
 */
final class CoreWorld {
  /** The simulated protocol. */
  enum Kind {
    PARTITION,
    QUORUM
  }

  /** The events that the statistics count. */
  enum Event {
    CRASHES,
    POWER_LOSSES,
    FREEZES,
    BLOCKED_LINKS,
    TARGETED_FAULTS,
    LOG_TAILS_LOST,
    DISKS_LOST,
    DISKS_RESTORED,
    LOG_STARTS_MOVED,
    LOGS_RESET
  }

  /** The statistics of a run. */
  record Outcome(
      long steps, long committed, long epochs, long setChanges, long messages, long virtualMs) {}

  private static final ReplicaSettings REPLICA =
      new ReplicaSettings(16 << 10, 50, 400, 150, 1_000, 100);
  private static final int MIN_FAULT_STEPS = 3_000;

  private final SimRng rng;
  private final SimScheduler scheduler = new SimScheduler();
  private final SimNetwork<Object> network;
  private final Trace trace;
  private final CommittedLog committed = new CommittedLog();
  private final List<Invariant<Fact>> invariants = Invariants.all(committed);
  private final List<SimNode> nodes = new ArrayList<>();
  private final List<NodeId> founders;
  private final List<VoterSets.Change> voterChanges = new ArrayList<>();
  private final Faults faults;
  private final Optional<ControllerModel> controller;
  private final FaultInjector faultInjector;
  private final LeaderShutdownInjector leaderShutdowns;
  private final DiskLossInjector lostDisks;
  private final EventCounts<Event> events = new EventCounts<>(Event.class);
  private boolean faultsEnabled = true;
  private long values;
  private int epochs;

  CoreWorld(Kind kind, long seed, Trace.Sink sink) {
    rng = new SimRng(seed * 2 + kind.ordinal());
    trace = new Trace(scheduler, sink);
    network = new SimNetwork<>(scheduler, rng.split(), this::receive);
    faults = Faults.pick(rng);
    network.faultRates(faults.networkRates());
    int replicas = rng.chance(kind == Kind.QUORUM ? 400 : 600) ? 3 : 1 + rng.below(5);
    int learners = rng.chance(kind == Kind.QUORUM ? 600 : 300) ? 1 + rng.below(2) : 0;
    int others = kind == Kind.PARTITION && rng.chance(600) ? rng.below(4) : 0;
    var ids = new ArrayList<NodeId>();
    for (int i = 0; i < replicas + learners + others; i++) {
      ids.add(new NodeId(i));
    }
    List<NodeId> voters = List.copyOf(ids.subList(0, replicas));
    founders = voters;
    List<NodeId> copies = List.copyOf(ids.subList(replicas, replicas + learners));
    int majority = replicas / 2 + 1;
    int quorum = rng.chance(150) ? majority + rng.below(replicas - majority + 1) : majority;
    trace.log("world", () -> kind + " of " + voters + " and " + copies + " with " + faults);
    controller =
        kind == Kind.PARTITION
            ? Optional.of(new ControllerModel(this, ids, voters, copies, quorum))
            : Optional.empty();
    faultInjector = new FaultInjector(this, faults, nodes, controller);
    leaderShutdowns =
        new LeaderShutdownInjector(this, faultInjector, nodes, new SimRng(seed ^ 0x7E4127L));
    long slowestMs = 2 * faults.networkRates().slowestMs() + 10;
    lostDisks =
        new DiskLossInjector(this, faultInjector, nodes, new SimRng(seed ^ 0x1057D15CL), slowestMs);
    for (NodeId id : ids) {
      nodes.add(
          switch (kind) {
            case PARTITION ->
                new SimNode(
                    this,
                    id,
                    ReplicaState.INITIAL,
                    (node, state, _) -> new PartitionCore(node, state, REPLICA));
            case QUORUM ->
                new SimNode(
                    this,
                    id,
                    QuorumState.INITIAL,
                    (node, state, shapeKnown) ->
                        new QuorumCore(node, state, shapeKnown, ids, quorumSettings(), REPLICA));
          });
    }
  }

  /** Returns the quorum settings. Some runs use short election timeouts. */
  QuorumSettings quorumSettings() {
    return faults.electionMs() < 100
        ? new QuorumSettings(60, 60, 20, 50, 20, 20, 80, 20, 0, 0)
        : QuorumSettings.DEFAULT;
  }

  void count(Event event) {
    events.count(event);
  }

  SortedMap<String, Long> counts() {
    return events.byName();
  }

  SimRng rng() {
    return rng;
  }

  SimScheduler scheduler() {
    return scheduler;
  }

  SimNetwork<Object> network() {
    return network;
  }

  Trace trace() {
    return trace;
  }

  SimNode node(NodeId id) {
    return nodes.get(id.value());
  }

  int processNumber(SimNode node) {
    return node.processNumber();
  }

  List<ControllerModel.ImageUpdate> imagesUpTo(ControllerModel.ImageUpdate update, long seen) {
    return controller.orElseThrow().imagesUpTo(update, seen);
  }

  /** Returns true if nodes lose their disks in this run. */
  boolean disksAreLost() {
    return lostDisks.isEnabled();
  }

  /** Returns the number of committed records in a log, including those before its start offset. */
  long committedIn(SimLog.Content log) {
    return committed.committedEndIn(log);
  }

  /** Returns the number of committed records in a log, flushed or not. */
  long committedIn(SimLog log) {
    return committed.committedEndIn(log, log.start());
  }

  OutdatedDisk olderDisk() {
    return lostDisks.olderDisk();
  }

  /**
   * Returns true if the other nodes can elect a leader and commit without this node's records:
   * every voting set that contains the node has a commit quorum above 1, and the partition is not
   * being reassigned to this node alone. If the metadata log has two voters, neither can lead
   * without the other.
   */
  boolean toleratesLossOf(SimNode node) {
    return controller
        .map(a ->
            !a.partition().target().equals(List.of(node.id()))
                && a.partition().votingSets().stream()
                    .filter(set -> set.contains(node.id()))
                    .allMatch(set -> set.commitQuorum() > 1))
        .orElseGet(() ->
            possibleVoters()
                .filter(voters -> voters.contains(node.id()))
                .allMatch(voters -> voters.size() > 2));
  }

  /**
   * Returns the voter sets that may still take effect on some node. A truncated change returns if a
   * power loss undoes the truncation, or if a delayed message carries it. A change therefore counts
   * until every disk has the committed record at its offset.
   */
  private Stream<List<NodeId>> possibleVoters() {
    long settledEnd =
        nodes.stream().mapToLong(node -> committedIn(node.log().durable())).min().orElseThrow();
    return Stream.concat(
        Stream.of(votersAt(settledEnd)),
        voterChanges.stream()
            .filter(change -> change.offset() >= settledEnd)
            .map(VoterSets.Change::voters));
  }

  /**
   * Returns whether a voter set is allowed. Two voters depend on each other, so neither may have
   * lost its disk.
   */
  boolean mayVote(List<NodeId> voters) {
    return voters.size() != 2 || voters.stream().map(this::node).noneMatch(SimNode::mayLackRecords);
  }

  long nextValue() {
    return ++values;
  }

  long diskDelayUs() {
    long most = faultsEnabled ? faults.maxFlushMs() * 1000L : 3_000;
    return rng.chance(900) ? rng.between(100, Math.max(200, most / 5)) : rng.between(100, most);
  }

  void onLogReset(SimNode node) {
    faultInjector.onReset(node);
  }

  void onReplicaDeleted(SimNode node) {
    faultInjector.onReplicaDeleted(node);
  }

  long stateDelayUs() {
    return diskDelayUs() * (faultsEnabled && rng.chance(300) ? faults.stateWriteSlowdown() : 1);
  }

  void onFenceResponse(SimNode node, ReplicaEffect.RespondToFence response) {
    controller.ifPresent(a -> a.sendFenceResponse(node, response, node.core().metadataVersion()));
    faultInjector.onFenceResponse(node);
  }

  /** Returns the voters according to the committed records below {@code end}. */
  List<NodeId> votersAt(long end) {
    return committed.voters(end).orElse(founders);
  }

  /** Called when a leader has appended a voter change. */
  void onVotersChanged(SimNode leader, VoterSets.Change change) {
    voterChanges.add(change);
    faultInjector.onVotersChanged(leader);
  }

  void report(Fact fact) {
    if (fact instanceof Fact.BecameLeader(SimNode leader, var appointment)) {
      epochs = Math.max(epochs, appointment.epoch());
      faultInjector.onBecameLeader(leader);
    }
    for (Invariant<Fact> invariant : invariants) {
      invariant
          .check(fact)
          .ifPresent(how -> {
            throw new Violation(invariant.name() + ": " + how);
          });
    }
  }

  private void receive(NodeId from, NodeId to, Object message) {
    if (to.equals(ControllerModel.ID)) {
      controller.ifPresent(a -> a.receive(from, message));
    } else {
      node(to).receive(from, message);
    }
  }

  // ---- run phases ----

  Outcome run() {
    long steps = MIN_FAULT_STEPS + rng.below(2 * MIN_FAULT_STEPS);
    try {
      nodes.forEach(SimNode::start);
      controller.ifPresent(ControllerModel::start);
      connectAll();
      faultInjector.begin();
      leaderShutdowns.begin();
      lostDisks.begin();
      while (scheduler.steps() < steps && scheduler.step()) {}
      heal();
      // Adaptive election timeouts are up to 8 times as long as usual.
      scheduler.runForMs(8_000);
      long before = committed.end();
      appendEverywhere();
      scheduler.runForMs(6_000);
      if (committed.end() <= before) {
        throw new Violation("no progress after faults ended: committed %d".formatted(before));
      }
      checkAllEqual();
    } catch (CheckFailed e) {
      throw new Violation("internal check failed: " + e.getMessage());
    }
    return new Outcome(
        scheduler.steps(),
        committed.end(),
        epochs,
        controller.isPresent() ? controller.get().setChanges() : voterChanges.size(),
        network.messages(),
        scheduler.nowMs());
  }

  boolean faultsEnabled() {
    return faultsEnabled;
  }

  private void heal() {
    trace.log("world", () -> "---- faults end ----");
    faultsEnabled = false;
    network.heal();
    for (SimNode node : nodes) {
      node.thaw();
      if (!node.running()) {
        node.start();
      }
    }
    connectAll();
  }

  void connectAll() {
    for (SimNode a : nodes) {
      for (SimNode b : nodes) {
        if (a != b) {
          a.connected(b.id());
        }
      }
    }
  }

  private void appendEverywhere() {
    nodes.forEach(node -> node.append(3));
  }

  /**
   * Checks that every replica has exactly the committed records. Nodes that are no longer replicas
   * are skipped.
   */
  private void checkAllEqual() {
    controller.ifPresent(a -> {
      if (a.partition().isChanging() || !a.partition().earlier().isEmpty()) {
        throw new Violation(
            "reassignment is still in progress after faults ended: " + a.partition());
      }
    });
    for (SimNode node : nodes) {
      boolean member = controller.map(a -> a.partition().hasMember(node.id())).orElse(true);
      if (!member) {
        continue;
      }
      long held = committed.committedEndIn(node.log(), node.log().start());
      long mark = node.core().replica().highWatermark();
      if (held != committed.end()
          || node.log().end() != committed.end()
          || mark != committed.end()) {
        throw new Violation(
            "at the end of the run %s has %d of %d records, log end offset %d, high watermark %d"
                .formatted(node.id(), held, committed.end(), node.log().end(), mark));
      }
      long durable = committed.committedEndIn(node.log().durable());
      if (durable != committed.end()) {
        throw new Violation(
            "at the end of the run %s has %d of %d records on disk"
                .formatted(node.id(), durable, committed.end()));
      }
    }
  }
}

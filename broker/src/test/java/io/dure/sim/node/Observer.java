package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.EpochHistory;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.Invariant;
import io.dure.sim.SimNode;
import io.dure.sim.Violation;
import io.dure.sim.node.NodeInvariants.AcknowledgedIsCommitted;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Looks at all replicas of a node after each turn of its loops, and holds what has changed, and
 * what clients are told, against the {@link NodeInvariants}.
 */
final class Observer {
  /** How one replica stood after the last turn. */
  private static final class Seen {
    private final Object host;
    private long highWatermark;
    private int ledEpoch = -1;
    private boolean open;
    private boolean joined;
    private long joinedEnd;
    private long generation;
    private long cleanedEnd;
    private List<NodeId> voters = List.of();
    private Optional<EpochHistory> history = Optional.empty();

    Seen(Object host) {
      this.host = host;
    }
  }

  private final NodeWorld world;
  private final CommittedLogs committed;
  private final Durability durability;
  private final PermittedLosses losses;
  private final List<Invariant<NodeFact>> invariants;
  private final Map<NodeId, Map<PartitionId, Seen>> seen = new HashMap<>();
  private final List<NodeFact.Read> reads = new ArrayList<>();

  /** The newest epoch of the metadata in which it is known who votes. */
  private int settledEpoch = -1;

  Observer(
      NodeWorld world, CommittedLogs committed, Durability durability, PermittedLosses losses) {
    this.world = world;
    this.losses = losses;
    this.committed = committed;
    this.durability = durability;
    this.invariants = NodeInvariants.all(committed, durability);
  }

  void started(NodeId node) {
    seen.put(node, new HashMap<>());
  }

  /** It is judged once it is known what was committed. */
  void read(NodeFact.Read read) {
    reads.add(read);
  }

  List<NodeFact.Acknowledged> acknowledgedButNeverCommitted() {
    return invariants.stream()
        .filter(AcknowledgedIsCommitted.class::isInstance)
        .flatMap(each -> ((AcknowledgedIsCommitted) each).open().stream())
        .toList();
  }

  void tell(NodeFact fact) {
    for (Invariant<NodeFact> invariant : invariants) {
      Optional<String> broken = invariant.brokenBy(fact);
      if (broken.isPresent()) {
        String what =
            "%s: %s of %s: %s"
                .formatted(
                    invariant.name(),
                    fact.getClass().getSimpleName().toLowerCase(Locale.ROOT),
                    world.topics().nameOf(fact.partition()),
                    broken.get());
        world.say("VIOLATION " + what);
        throw new Violation(what);
      }
    }
  }

  void look(Life life, SimNode sim) {
    if (sim.isDead()) {
      return;
    }
    Map<PartitionId, Seen> before = seen.get(sim.id());
    lookAtVoters(life, before, sim);
    Set<PartitionId> here = new HashSet<>();
    NodeProbe.each(
        sim.node(),
        replica -> {
          here.add(replica.partition());
          look(life, before, replica);
        });
    // Committed, given out and dropped with its topic in one turn: nobody saw what it was.
    reads.removeIf(read ->
        read.life().equals(life)
            && !here.contains(read.partition())
            && reachesPast(read, committed.of(read.partition())));
    List<NodeFact.Read> given = List.copyOf(reads);
    reads.clear();
    given.forEach(read -> {
      if (isKnown(read)) {
        tell(read);
      } else {
        reads.add(read);
      }
    });
  }

  /**
   * A node may commit, give out, and lose its copy to others within one turn: then only they will
   * show what was committed, and the read is judged by it later.
   */
  private boolean isKnown(NodeFact.Read read) {
    return read.batches().isEmpty()
        || read.batches().getLast().end() <= committed.of(read.partition()).end();
  }

  /** Reads that gave out what nobody is known to have committed. */
  List<NodeFact.Read> readsNotKnown() {
    return List.copyOf(reads);
  }

  private static boolean reachesPast(NodeFact.Read read, CommittedLogs.Log known) {
    return read.batches().stream().anyMatch(batch -> batch.end() > known.end());
  }

  /** The voters of the metadata change within an epoch; fewer commit at once, more once settled. */
  private void lookAtVoters(Life life, Map<PartitionId, Seen> before, SimNode sim) {
    NodeProbe.Voters now = NodeProbe.voters(sim.node());
    Seen last = before.get(PartitionId.METADATA);
    if (last == null || now.ledEpoch() < 0) {
      return;
    }
    int quorum = now.nodes().size() / 2 + 1;
    // Who was deposed and does not know it yet says nothing about who commits.
    boolean current = now.ledEpoch() >= settledEpoch;
    if (!now.nodes().equals(last.voters)) {
      last.voters = now.nodes();
      world.counts().voterChanges++;
      world.trace(life, PartitionId.METADATA, () -> "is voted for by " + now.nodes());
      if (current) {
        durability.led(PartitionId.METADATA, quorum);
      }
    }
    if (current && now.settled()) {
      settledEpoch = now.ledEpoch();
      durability.open(PartitionId.METADATA, quorum);
    }
  }

  private void look(Life life, Map<PartitionId, Seen> before, NodeProbe.Replica replica) {
    PartitionId partition = replica.partition();
    if (losses.isOfBefore(replica)) {
      before.remove(partition);
      return;
    }
    Seen last = before.get(partition);
    if (last == null || last.host != replica.host()) {
      last = new Seen(replica.host());
      // A replica that was left out for a while may have joined meanwhile.
      last.joinedEnd = replica.heldEnd();
      before.put(partition, last);
      tell(new NodeFact.Found(life, partition, durability.hasLost(life.node()), replica));
    }
    lookAtJoin(life, replica, last);
    boolean isCut = replica.log().generation() != last.generation;
    if (isCut) {
      last.generation = replica.log().generation();
      world.counts().truncations++;
      world.trace(life, partition, () -> "cuts its log to " + replica.log().endOffset());
      tell(new NodeFact.Cut(life, partition, replica.highWatermark(), replica));
    }
    if (replica.ledEpoch() != last.ledEpoch) {
      int was = last.ledEpoch;
      last.ledEpoch = replica.ledEpoch();
      if (was >= 0) {
        world.trace(life, partition, () -> "leads epoch " + was + " no more");
      }
      if (replica.ledEpoch() >= 0) {
        durability.led(partition, replica.commitQuorum());
        world.counts().elections++;
        world.trace(
            life,
            partition,
            () ->
                "leads epoch %d, log ends at %d"
                    .formatted(replica.ledEpoch(), replica.log().endOffset()));
        takeLosses(life, replica);
        tell(new NodeFact.Led(life, partition, replica.ledEpoch(), replica));
      }
    }
    if (replica.open() && !last.open) {
      world.trace(life, partition, () -> "has epoch " + replica.ledEpoch() + " open");
      if (!partition.equals(PartitionId.METADATA)) {
        durability.open(partition, replica.commitQuorum());
        losses.opened(partition);
      }
    }
    last.open = replica.open();
    if (replica.log().cleanedEnd() != last.cleanedEnd) {
      last.cleanedEnd = replica.log().cleanedEnd();
      world.counts().compactions++;
      world.trace(life, partition, () -> "has compacted all before " + replica.log().cleanedEnd());
    }
    EpochHistory history = replica.log().history();
    last.history
        .filter(old -> old.start() < history.start())
        // A log that cannot be compared with its leader's is replaced as a whole.
        .filter(_ -> !isCut || history.start() < history.end())
        .ifPresent(old -> tell(new NodeFact.Dropped(life, partition, old, history.start())));
    last.history = Optional.of(history);
    if (replica.ledEpoch() >= 0 && !partition.equals(PartitionId.METADATA)) {
      durability.startsAt(partition, history.start());
      durability.readableFrom(partition, replica.log().startOffset());
    }
    if (replica.highWatermark() != last.highWatermark) {
      moved(life, replica, last);
    }
  }

  private void lookAtJoin(Life life, NodeProbe.Replica replica, Seen last) {
    boolean joined = replica.durablyJoined() == replica.epoch();
    if (joined || last.joined) {
      last.joinedEnd = replica.log().endOffset();
    } else {
      tell(new NodeFact.Joining(life, replica.partition(), last.joinedEnd, replica));
    }
    last.joined = joined;
  }

  /** With the records goes what only others knew to be deleted. */
  private void takeLosses(Life life, NodeProbe.Replica leader) {
    PartitionId partition = leader.partition();
    if (!losses.isPermitted(partition)) {
      return;
    }
    long kept = losses.keptBy(leader);
    if (kept < committed.of(partition).end()) {
      world.trace(
          life,
          partition,
          () -> "lacks %d to %d for good".formatted(kept, committed.of(partition).end()));
      losses
          .moreAdvanced(partition, life.node())
          .ifPresent(other -> {
            throw new Violation(
                "%s lost records of %s that %s has"
                    .formatted(life, world.topics().nameOf(partition), other));
          });
      if (kept < losses.least(partition)) {
        throw new Violation(
            "%s lost records of %s from %d on, but they were flushed up to %d"
                .formatted(life, world.topics().nameOf(partition), kept, losses.least(partition)));
      }
      committed.of(partition).loseFrom(kept);
      world.clients().lostFrom(partition, kept);
    }
    long start = Math.min(kept, leader.log().startOffset());
    durability.lost(partition, start);
    tell(new NodeFact.Lost(life, partition, kept, start));
  }

  private void moved(Life life, NodeProbe.Replica replica, Seen last) {
    long from = Math.max(last.highWatermark, replica.log().history().start());
    long to = replica.highWatermark();
    long was = last.highWatermark;
    last.highWatermark = to;
    committed.of(replica.partition()).droppedBefore(from);
    long endBefore = committed.of(replica.partition()).end();
    List<Batch> batches = batches(life, replica, from, Math.min(to, replica.log().endOffset()));
    world.trace(life, replica.partition(), () -> "knows %d as committed".formatted(to));
    tell(new NodeFact.Moved(life, replica.partition(), was, to, replica, batches));
    world.counts().committed += committed.of(replica.partition()).end() - endBefore;
  }

  /** Of what a damaged disk cannot read, only what nobody has shown yet is asked for. */
  private List<Batch> batches(Life life, NodeProbe.Replica replica, long from, long to) {
    try {
      return Batch.of(replica.log(), from, to);
    } catch (DiskException e) {
      if (!world.wasDamaged(life.node())) {
        throw e;
      }
      world.trace(
          life, replica.partition(), () -> "cannot read what is committed: " + e.getMessage());
    }
    try {
      return Batch.of(replica.log(), Math.max(from, committed.of(replica.partition()).end()), to);
    } catch (DiskException e) {
      return List.of(); // another replica shows it
    }
  }
}

package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.SegmentScrub;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * In a third of the runs: disks lose what was durable, one at a time. A disk is damaged only while
 * the disks of the others hold all that is committed, as commit quorums of their own; the next one
 * only when the node of the last holds everything again. All else that goes wrong goes on
 * meanwhile.
 */
final class DamagedDisks {
  private static final int EVERY_MS = 400;
  private static final int LOOK_EVERY_MS = 10;
  private static final int LONGEST_WAIT_MS = 1_000;
  private static final int LONGEST_LEAD_MS = 200;

  private final NodeWorld world;
  private final Map<NodeId, SimDisk> disks;
  private final CommittedLogs committed;
  private final Durability durability;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final boolean on;

  private final OlderDisks olderDisks;
  private final Set<NodeId> everDamaged = new HashSet<>();
  private Optional<NodeId> damaged = Optional.empty();
  private boolean over;

  DamagedDisks(
      NodeWorld world,
      Map<NodeId, SimDisk> disks,
      CommittedLogs committed,
      Durability durability,
      SimScheduler scheduler,
      SimRng rng) {
    this.world = world;
    this.disks = disks;
    this.committed = committed;
    this.durability = durability;
    this.scheduler = scheduler;
    this.rng = rng;
    this.on =
        Switches.DAMAGED_DISKS
            && (rng.below(3) == 0 || Switches.ROTS > 1 || Switches.ALWAYS_IN_MEMORY);
    this.olderDisks = new OlderDisks(world, disks, committed, durability, scheduler);
  }

  /** How many replicas a partition needs at least, so that one of them may lose everything. */
  int leastReplicas() {
    return on ? 3 : 1;
  }

  void begin() {
    if (on) {
      next();
    }
  }

  void end() {
    over = true;
  }

  /** While all nodes run, and all replicas hold the same, one disk changes what is stored on it. */
  void rotWhileAllIsWell() {
    if (on) {
      NodeId node = rng.pick(world.nodes());
      damaged = Optional.of(node);
      everDamaged.add(node);
      durability.damaged(node);
      String how = DiskDamage.rot(disks.get(node), rng, true);
      world.say(node, "its disk " + how);
    }
  }

  /** Whether the disk of this node lost something that it does not hold again yet. */
  boolean isDamaged(NodeId node) {
    return damaged.filter(node::equals).isPresent();
  }

  /**
   * Whether it was so once: topics that are to be deleted need not be whole again before the next
   * damage.
   */
  boolean wasDamaged(NodeId node) {
    return everDamaged.contains(node);
  }

  private void next() {
    scheduler.afterMs(
        rng.between(1, 2L * EVERY_MS),
        () -> {
          if (rng.below(2) == 0) {
            olderDisks.backUp(rng.pick(world.nodes()));
          }
          await(rng.pick(world.nodes()), LONGEST_WAIT_MS / LOOK_EVERY_MS);
        });
  }

  /** One node dials another one. */
  void connected(NodeId from, NodeId to) {
    olderDisks.connected(from, to);
  }

  /** A message of one node has reached another one. */
  void heard(NodeId from, NodeId to) {
    olderDisks.heard(from, to);
  }

  /**
   * The registration of a process that used the lost disk may arrive after the node is whole again.
   * The node cannot know what that process has promised, so it is incomplete once more.
   */
  void toldOfMissingProcess(NodeId node) {
    if (!over && damaged.isEmpty() && wasDamaged(node)) {
      damaged = Optional.of(node);
      world.say(node, "is told of a process that its disk does not know");
      lookAgain(node, Map.of(), () -> {});
    }
  }

  private void await(NodeId node, int looks) {
    if (over) {
      return;
    }
    if (damaged.isEmpty() && canLoseAll(node)) {
      damage(node);
    } else if (looks > 0) {
      scheduler.afterMs(LOOK_EVERY_MS, () -> await(node, looks - 1));
    } else {
      next();
    }
  }

  /**
   * A file that lost its end, or where a batch should begin there are zeros, looks like one that
   * grew in a write which a power cut left unfinished, and the node's own memory may be too old to
   * tell. So that happens only while the others hold all that is committed.
   */
  private List<DiskDamage> possible(NodeId node) {
    boolean othersHold = isMetByAll(node, this::othersHold);
    return Switches.DAMAGES.stream().filter(each -> othersHold || !looksUnfinished(each)).toList();
  }

  private static boolean looksUnfinished(DiskDamage damage) {
    return damage == DiskDamage.CUT_SHORT || damage == DiskDamage.ZEROED;
  }

  private void damage(NodeId node) {
    List<DiskDamage> possible = possible(node);
    if (possible.isEmpty()) {
      next();
      return;
    }
    SimDisk disk = disks.get(node);
    durability.damaged(node);
    damaged = Optional.of(node);
    if (world.isUp(node)) {
      world.bringDown(node, true);
    } else {
      disk.crash();
    }
    everDamaged.add(node);
    world.counts().damagedDisks++;
    DiskDamage damage = rng.pick(possible);
    Optional<DiskCopy> older = olderDisks.backupOf(node);
    DiskCopy before = disk.copy();
    String how = damage.strike(disk, older.orElseGet(new SimDisk(rng.split())::copy), rng);
    if (looksUnfinished(damage)
        && durability.changesUncommitted(before, disk.copy(), committed.ends())) {
      // The node may have acknowledged those batches, and their leader may still count that.
      disk.restore(before);
      how = "stays as it is";
    }
    if (damage == DiskDamage.OLDER && older.isPresent()) {
      olderDisks.putBack(node);
    }
    world.say(node, "its disk " + how);
    world.backLater(node);
    if (rng.below(2) == 0) {
      scheduler.afterMs(rng.between(0, LONGEST_LEAD_MS), () -> takeDown(rng.pick(world.nodes())));
    }
    lookAgain(node, Map.of(), this::next);
  }

  /** The damaged one is left with fewer of those who know better. */
  private void takeDown(NodeId other) {
    if (!over && !isDamaged(other) && world.isUp(other)) {
      world.bringDown(other, rng.below(2) == 0);
      world.backLater(other);
    }
  }

  /** Once it has reached what was committed after its start, it has lost nothing any more. */
  private void lookAgain(NodeId node, Map<PartitionId, Long> ends, Runnable whenWhole) {
    scheduler.afterMs(
        LOOK_EVERY_MS,
        () -> {
          if (!world.isUp(node) || !world.sim(node).node().isServing()) {
            lookAgain(node, Map.of(), whenWhole);
          } else if (ends.isEmpty()) {
            lookAgain(node, committed.ends(), whenWhole);
          } else if (!isWhole(node, ends)) {
            lookAgain(node, ends, whenWhole);
          } else {
            damaged = Optional.empty();
            durability.whole(node);
            world.say(node, "holds everything again");
            whenWhole.run();
          }
        });
  }

  private boolean isWhole(NodeId node, Map<PartitionId, Long> ends) {
    Optional<ClusterImage> image = world.committedImage();
    var open = new HashMap<PartitionId, NodeProbe.Replica>();
    NodeProbe.each(world.sim(node).node(), each -> open.put(each.partition(), each));
    return image.isPresent()
        && NodeProbe.isComplete(world.sim(node).node())
        && holds(node, PartitionId.METADATA, ends, open)
        && partitions(image.get()).stream()
            .filter(each -> each.hasMember(node))
            .allMatch(each -> holds(node, each.id(), ends, open));
  }

  /** Why the damaged disk is not whole yet, for people. */
  String lacks() {
    if (damaged.isEmpty() || world.committedImage().isEmpty()) {
      return "";
    }
    NodeId node = damaged.get();
    var open = new HashMap<PartitionId, NodeProbe.Replica>();
    NodeProbe.each(world.sim(node).node(), each -> open.put(each.partition(), each));
    var found = new ArrayList<String>();
    if (!NodeProbe.isComplete(world.sim(node).node())) {
      found.add("some replica is incomplete");
    }
    Map<PartitionId, Long> ends = committed.ends();
    var wanted = new ArrayList<>(List.of(PartitionId.METADATA));
    partitions(world.committedImage().get()).stream()
        .filter(each -> each.hasMember(node))
        .forEach(each -> wanted.add(each.id()));
    for (PartitionId partition : wanted) {
      if (!holds(node, partition, ends, open)) {
        NodeProbe.Replica replica = open.get(partition);
        found.add(
            replica == null
                ? partition + " is not open"
                : "%s: %d of %d are committed, starts at %d of %d, %s, %s"
                    .formatted(
                        partition,
                        replica.highWatermark(),
                        ends.getOrDefault(partition, 0L),
                        replica.log().startOffset(),
                        durability.readableFrom(partition),
                        durability.holdsAll(
                                node,
                                partition,
                                committed.of(partition).before(ends.getOrDefault(partition, 0L)))
                            ? "all is durable"
                            : "not all is durable",
                        isSound(replica.log()) ? "sound" : "damaged"));
      }
    }
    return node + ": " + found;
  }

  private boolean holds(
      NodeId node,
      PartitionId partition,
      Map<PartitionId, Long> ends,
      Map<PartitionId, NodeProbe.Replica> open) {
    long end = ends.getOrDefault(partition, 0L);
    NodeProbe.Replica replica = open.get(partition);
    return replica != null
        && replica.highWatermark() >= end
        && replica.log().startOffset() >= durability.readableFrom(partition)
        && durability.holdsAll(node, partition, committed.of(partition).before(end))
        && isSound(replica.log());
  }

  /** Of a compacted log what is damaged could be taken for what is not there any more. */
  private static boolean isSound(PartitionLog log) {
    long offset = log.history().start();
    while (true) {
      Optional<SegmentScrub> next = log.repair().scrub(offset);
      if (next.isEmpty()) {
        return true;
      }
      try (SegmentScrub segment = next.get()) {
        while (!segment.isDone()) {
          if (segment.work().isPresent()) {
            return false;
          }
        }
        offset = segment.end();
        if (segment.isLast()) {
          return true;
        }
      }
    }
  }

  /** How much of the sets of a partition has to be left without the disk of a node. */
  private interface Demand {
    boolean isMet(NodeId node, PartitionId partition, List<VotingSet> sets);
  }

  /** Whether nothing that is committed would be lost for good if this disk were empty. */
  private boolean canLoseAll(NodeId node) {
    return isMetByAll(node, this::canLose);
  }

  private boolean isMetByAll(NodeId node, Demand demand) {
    Optional<SimNode> controller = world.controller();
    if (controller.isEmpty()) {
      return false;
    }
    NodeProbe.Voters voters = NodeProbe.voters(controller.get().node());
    var metadata = new VotingSet(voters.nodes(), voters.nodes().size() / 2 + 1);
    // With fewer, this node may become one of two the moment after, and then it is a majority's
    // half.
    return voters.settled()
        && voters.nodes().size() >= 3
        && demand.isMet(node, PartitionId.METADATA, List.of(metadata))
        && partitions(controller.get().node().image()).stream()
            .filter(each -> each.hasMember(node))
            .allMatch(each -> demand.isMet(node, each.id(), each.votingSets()));
  }

  private boolean canLose(NodeId node, PartitionId partition, List<VotingSet> sets) {
    return Switches.DAMAGE_AT_ANY_TIME
        ? sets.stream().allMatch(set -> set.commitQuorum() > 1 || !set.contains(node))
        : othersHold(node, partition, sets);
  }

  private boolean othersHold(NodeId node, PartitionId partition, List<VotingSet> sets) {
    List<Batch> all = committed.of(partition).all();
    return sets.stream()
        .allMatch(set ->
            set.replicas().stream()
                    .filter(other -> !other.equals(node))
                    .filter(other -> durability.holdsAll(other, partition, all))
                    .count()
                >= set.commitQuorum());
  }

  /** Those that nobody has asked to be deleted. */
  private List<PartitionImage> partitions(ClusterImage image) {
    var found = new ArrayList<PartitionImage>();
    for (TopicImage topic : image.topics()) {
      topic.partitions().stream()
          .filter(each -> !durability.isDoomed(each.id()))
          .forEach(found::add);
    }
    return found;
  }
}

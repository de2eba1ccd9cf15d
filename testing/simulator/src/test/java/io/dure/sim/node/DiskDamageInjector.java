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
 * Destroys durable data on one disk at a time, in a third of the runs. A disk is damaged only while
 * the other disks form a commit quorum that has all committed records, and the next disk only after
 * the previous node has fully recovered. All other faults continue in the meantime.
 */
final class DiskDamageInjector {
  private static final int INTERVAL_MS = 400;
  private static final int POLL_INTERVAL_MS = 10;
  private static final int MAX_WAIT_MS = 1_000;
  private static final int MAX_TAKE_DOWN_DELAY_MS = 200;

  private final NodeWorld world;
  private final Map<NodeId, SimDisk> disks;
  private final CommittedLogs committed;
  private final DurabilityChecker durability;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final boolean enabled;

  private final OutdatedDisks outdatedDisks;
  private final Set<NodeId> everDamaged = new HashSet<>();
  private Optional<NodeId> damaged = Optional.empty();
  private boolean stopped;

  DiskDamageInjector(
      NodeWorld world,
      Map<NodeId, SimDisk> disks,
      CommittedLogs committed,
      DurabilityChecker durability,
      SimScheduler scheduler,
      SimRng rng) {
    this.world = world;
    this.disks = disks;
    this.committed = committed;
    this.durability = durability;
    this.scheduler = scheduler;
    this.rng = rng;
    this.enabled =
        Switches.DAMAGED_DISKS
            && (rng.below(3) == 0 || Switches.BIT_ROT_ROUNDS > 1 || Switches.ALWAYS_IN_MEMORY);
    this.outdatedDisks = new OutdatedDisks(world, disks, committed, durability, scheduler);
  }

  /** Returns the minimum replication factor that allows one replica to lose all its data. */
  int minReplicas() {
    return enabled ? 3 : 1;
  }

  void begin() {
    stopped = false;
    if (enabled) {
      next();
    }
  }

  void end() {
    stopped = true;
  }

  /** Corrupts stored data on one disk while all nodes are running and all replicas are equal. */
  void corruptHealthyDisk() {
    if (enabled) {
      NodeId node = rng.pick(world.nodes());
      damaged = Optional.of(node);
      everDamaged.add(node);
      durability.damaged(node);
      String how = DiskDamage.flipRecordBits(disks.get(node), rng, true);
      world.log(node, "its disk " + how);
    }
  }

  /** Returns true if this node's disk has lost data that it has not recovered yet. */
  boolean isDamaged(NodeId node) {
    return damaged.filter(node::equals).isPresent();
  }

  /**
   * Returns true if this node's disk was ever damaged. Topics pending deletion need not recover
   * before the next damage.
   */
  boolean wasDamaged(NodeId node) {
    return everDamaged.contains(node);
  }

  private void next() {
    scheduler.afterMs(
        rng.between(1, 2L * INTERVAL_MS),
        () -> {
          if (rng.below(2) == 0) {
            outdatedDisks.backUp(rng.pick(world.nodes()));
          }
          await(rng.pick(world.nodes()), MAX_WAIT_MS / POLL_INTERVAL_MS);
        });
  }

  /** Called when one node connects to another. */
  void connected(NodeId from, NodeId to) {
    outdatedDisks.connected(from, to);
  }

  /** Called when a message from one node has reached another. */
  void onMessage(NodeId from, NodeId to) {
    outdatedDisks.onMessage(from, to);
  }

  /**
   * The registration of a process that used the lost disk may arrive after the node has recovered.
   * The node cannot know what that process promised, so it becomes incomplete again.
   */
  void onMissingIncarnation(NodeId node) {
    if (!stopped && damaged.isEmpty() && wasDamaged(node)) {
      damaged = Optional.of(node);
      world.log(node, "learns of an incarnation that is missing from its disk");
      pollUntilRecovered(node, Map.of(), () -> {});
    }
  }

  private void await(NodeId node, int polls) {
    if (stopped) {
      return;
    }
    if (damaged.isEmpty() && canLoseAll(node)) {
      damage(node);
    } else if (polls > 0) {
      scheduler.afterMs(POLL_INTERVAL_MS, () -> await(node, polls - 1));
    } else {
      next();
    }
  }

  /**
   * Returns the kinds of damage that are currently allowed. A truncated file, or zeros where a
   * batch should start, looks like a write torn by a power loss, and the node's own state may be
   * too old to distinguish them. These kinds are therefore allowed only while the other nodes have
   * all committed records.
   */
  private List<DiskDamage> possible(NodeId node) {
    boolean othersHaveCommitted = isMetByAll(node, this::othersHaveCommitted);
    return Switches.DAMAGES.stream()
        .filter(each -> othersHaveCommitted || !resemblesTornWrite(each))
        .toList();
  }

  private static boolean resemblesTornWrite(DiskDamage damage) {
    return damage == DiskDamage.CUT_SHORT || damage == DiskDamage.ZEROED;
  }

  /** Returns true if the damage has changed uncommitted batches on which a partition depends. */
  private boolean exceedsFaultModel(DiskDamage damage, DiskCopy before, SimDisk disk) {
    if (resemblesTornWrite(damage)) {
      // The node may have acknowledged those batches, and their leader may still count the
      // acknowledgment.
      return !durability.changedWhileUncommitted(before, disk.copy(), committed.ends()).isEmpty();
    }
    // If the other nodes also stop uncleanly, no replica can prove that those batches are
    // uncommitted, and the partition waits for an operator.
    return damage == DiskDamage.RECORDS_ROTTEN
        && durability.changedWhileUncommitted(before, disk.copy(), committed.ends()).stream()
            .anyMatch(durability::isInMemory);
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
    if (world.cluster().isUp(node)) {
      world.processes().bringDown(node, true);
    } else {
      disk.crash();
    }
    everDamaged.add(node);
    world.counts().damagedDisks++;
    DiskDamage damage = rng.pick(possible);
    world.counts().damages.count(damage);
    Optional<DiskCopy> older = outdatedDisks.backupOf(node);
    DiskCopy before = disk.copy();
    String how = damage.apply(disk, older.orElseGet(new SimDisk(rng.split())::copy), rng);
    if (exceedsFaultModel(damage, before, disk)) {
      disk.restore(before);
      how = "is unchanged";
    }
    if (damage == DiskDamage.OLDER && older.isPresent()) {
      outdatedDisks.onRestored(node);
    }
    world.log(node, "its disk " + how);
    world.restartLater(node);
    if (rng.below(2) == 0) {
      scheduler.afterMs(
          rng.between(0, MAX_TAKE_DOWN_DELAY_MS), () -> takeDown(rng.pick(world.nodes())));
    }
    pollUntilRecovered(node, Map.of(), this::next);
  }

  /** Stops another node, which leaves fewer nodes that have the data that the damaged one lost. */
  private void takeDown(NodeId other) {
    if (!stopped && !isDamaged(other) && world.cluster().isUp(other)) {
      world.processes().bringDown(other, rng.below(2) == 0);
      world.restartLater(other);
    }
  }

  /**
   * Polls the node. It has recovered once it has all records that were committed as of its restart.
   */
  private void pollUntilRecovered(NodeId node, Map<PartitionId, Long> ends, Runnable onRecovered) {
    scheduler.afterMs(
        POLL_INTERVAL_MS,
        () -> {
          if (!world.cluster().isUp(node) || !world.cluster().sim(node).node().isServing()) {
            pollUntilRecovered(node, Map.of(), onRecovered);
          } else if (ends.isEmpty()) {
            pollUntilRecovered(node, committed.ends(), onRecovered);
          } else if (!hasRecovered(node, ends)) {
            pollUntilRecovered(node, ends, onRecovered);
          } else {
            damaged = Optional.empty();
            durability.onRecovered(node);
            world.log(node, "has recovered all data");
            onRecovered.run();
          }
        });
  }

  private boolean hasRecovered(NodeId node, Map<PartitionId, Long> ends) {
    Optional<ClusterImage> image = world.cluster().committedImage();
    var open = new HashMap<PartitionId, NodeProbe.Replica>();
    NodeProbe.each(world.cluster().sim(node).node(), each -> open.put(each.partition(), each));
    return image.isPresent()
        && NodeProbe.isComplete(world.cluster().sim(node).node())
        && hasCommitted(node, PartitionId.METADATA, ends, open)
        && partitions(image.get()).stream()
            .filter(each -> each.hasMember(node))
            .allMatch(each -> hasCommitted(node, each.id(), ends, open));
  }

  /** Describes why the damaged disk has not recovered yet, for failure messages. */
  String describeMissingData() {
    if (damaged.isEmpty() || world.cluster().committedImage().isEmpty()) {
      return "";
    }
    NodeId node = damaged.get();
    var open = new HashMap<PartitionId, NodeProbe.Replica>();
    NodeProbe.each(world.cluster().sim(node).node(), each -> open.put(each.partition(), each));
    var found = new ArrayList<String>();
    if (!NodeProbe.isComplete(world.cluster().sim(node).node())) {
      found.add("some replica is incomplete");
    }
    Map<PartitionId, Long> ends = committed.ends();
    var wanted = new ArrayList<>(List.of(PartitionId.METADATA));
    partitions(world.cluster().committedImage().get()).stream()
        .filter(each -> each.hasMember(node))
        .forEach(each -> wanted.add(each.id()));
    for (PartitionId partition : wanted) {
      if (!hasCommitted(node, partition, ends, open)) {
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
                        durability.containsAll(
                                node,
                                partition,
                                committed.of(partition).before(ends.getOrDefault(partition, 0L)))
                            ? "fully durable"
                            : "not fully durable",
                        isIntact(replica.log()) ? "intact" : "corrupt"));
      }
    }
    return node + ": " + found;
  }

  private boolean hasCommitted(
      NodeId node,
      PartitionId partition,
      Map<PartitionId, Long> ends,
      Map<PartitionId, NodeProbe.Replica> open) {
    long end = ends.getOrDefault(partition, 0L);
    NodeProbe.Replica replica = open.get(partition);
    return replica != null
        && replica.highWatermark() >= end
        && (replica.log().startOffset() >= durability.readableFrom(partition)
            || !mayKnowLaterStart(partition, replica.log().startOffset()))
        && durability.containsAll(node, partition, committed.of(partition).before(end))
        && isIntact(replica.log());
  }

  /**
   * A deletion that was never acknowledged may be known only to a former leader, as in Kafka, or
   * have been lost with its disk.
   */
  private boolean mayKnowLaterStart(PartitionId partition, long start) {
    List<NodeId> members =
        world
            .cluster()
            .committedImage()
            .flatMap(it -> it.partition(partition))
            .map(it -> it.leader().map(List::of).orElseGet(it::members))
            .orElse(List.of());
    var agreeing = new ArrayList<NodeId>();
    for (NodeId member : members) {
      if (world.cluster().isUp(member)) {
        NodeProbe.each(
            world.cluster().sim(member).node(),
            it -> {
              if (it.partition().equals(partition) && it.log().startOffset() <= start) {
                agreeing.add(member);
              }
            });
      }
    }
    return members.isEmpty() || agreeing.size() < members.size();
  }

  /**
   * Returns true if a scrub finds no corruption. In a compacted log, corrupt records could
   * otherwise be mistaken for removed ones.
   */
  private static boolean isIntact(PartitionLog log) {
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

  /** A condition that the voting sets of a partition must meet without the disk of a node. */
  private interface Condition {
    boolean isMet(NodeId node, PartitionId partition, List<VotingSet> sets);
  }

  /** Returns true if no committed record would be lost if this disk were empty. */
  private boolean canLoseAll(NodeId node) {
    return isMetByAll(node, this::canLose);
  }

  private boolean isMetByAll(NodeId node, Condition condition) {
    Optional<SimNode> controller = world.cluster().controller();
    if (controller.isEmpty()) {
      return false;
    }
    NodeProbe.Voters voters = NodeProbe.voters(controller.get().node());
    var metadata = new VotingSet(voters.nodes(), voters.nodes().size() / 2 + 1);
    // With fewer voters, this node may immediately become one of two, and a majority would then
    // depend on it.
    return voters.settled()
        && voters.nodes().size() >= 3
        && condition.isMet(node, PartitionId.METADATA, List.of(metadata))
        && partitions(controller.get().node().completeImage()).stream()
            .filter(each -> each.hasMember(node))
            .allMatch(each -> condition.isMet(node, each.id(), each.votingSets()));
  }

  /** An election that is in progress may make either of two replicas the sole voter. */
  private boolean canLose(NodeId node, PartitionId partition, List<VotingSet> sets) {
    return Switches.DAMAGE_AT_ANY_TIME
        ? sets.stream().allMatch(set -> set.voters().size() > 2 || !set.contains(node))
        : othersHaveCommitted(node, partition, sets);
  }

  private boolean othersHaveCommitted(NodeId node, PartitionId partition, List<VotingSet> sets) {
    List<Batch> all = committed.of(partition).all();
    return sets.stream()
        .allMatch(set ->
            set.replicas().stream()
                    .filter(other -> !other.equals(node))
                    .filter(other -> durability.containsAll(other, partition, all))
                    .count()
                >= set.commitQuorum());
  }

  /** Returns the partitions whose deletion has not been requested. */
  private List<PartitionImage> partitions(ClusterImage image) {
    var found = new ArrayList<PartitionImage>();
    for (TopicImage topic : image.topics()) {
      topic.partitions().stream()
          .filter(each -> !durability.isMarkedForDeletion(each.id()))
          .forEach(found::add);
    }
    return found;
  }
}

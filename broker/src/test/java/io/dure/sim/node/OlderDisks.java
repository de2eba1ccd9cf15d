package io.dure.sim.node;

import io.dure.base.DataFolderHistory;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import io.dure.sim.SimNode;
import io.dure.sim.SimScheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Backups of disks, and when one may be put back: a node has to be able to find out, or nothing
 * could save what it has forgotten. A folder remembers the lives of its node. So a backup of an
 * earlier life is known for what it is by
 *
 * <ul>
 *   <li>each node whose metadata log has a later life registered. If all others have that, the
 *       backup may be put back at any time;
 *   <li>each node that has heard from a later life and still runs. It is a <em>witness</em>. If
 *       there is one, the backup may be put back, and the witness has to stay until the node has
 *       connected to it. If it does not, the node loses its whole disk.
 * </ul>
 */
final class OlderDisks {
  /** So much of an election timeout: well before the node votes without having met the witness. */
  private static final double LONGEST_WAIT = 0.3;

  /**
   * @param history the processes that the folder remembers
   */
  private record Backup(DiskCopy disk, Life life, List<NodeId> voters, DataFolderHistory history) {}

  /** {@code life} of one node was connected to, and heard by, that process of another one. */
  private record Hearing(Life life, SimNode by) {}

  private record Link(NodeId from, NodeId to) {}

  private final NodeWorld world;
  private final Map<NodeId, SimDisk> disks;
  private final CommittedLogs committed;
  private final Durability durability;
  private final SimScheduler scheduler;
  private final Map<NodeId, Backup> backups = new HashMap<>();
  private final Map<Link, Hearing> connections = new HashMap<>();
  private final Map<Link, Hearing> hearings = new HashMap<>();

  /** The node that has an older disk and was not told so yet. */
  private Optional<NodeId> unaware = Optional.empty();

  /** The last process of that node, and when it was first seen. */
  private Optional<SimNode> process = Optional.empty();

  private long startedMs;

  OlderDisks(
      NodeWorld world,
      Map<NodeId, SimDisk> disks,
      CommittedLogs committed,
      Durability durability,
      SimScheduler scheduler) {
    this.world = world;
    this.disks = disks;
    this.committed = committed;
    this.durability = durability;
    this.scheduler = scheduler;
  }

  /** Not of a time when few voted: who led alone then would, until it hears from somebody. */
  void backUp(NodeId node) {
    if (!world.isUp(node)) {
      return;
    }
    SimNode sim = world.sim(node);
    List<NodeId> voters = NodeProbe.voters(sim.node()).nodes();
    if (voters.size() >= 3) {
      backups.put(
          node, new Backup(disks.get(node).copy(), world.life(node), voters, sim.node().lives()));
    }
  }

  /** The backup, if the node can find out that it is one. */
  Optional<DiskCopy> backupOf(NodeId node) {
    return Optional.ofNullable(backups.get(node))
        .filter(backup -> isKnownToAll(node, backup) || hasWitness(node, backup))
        .map(Backup::disk);
  }

  /** The backup was put back. */
  void putBack(NodeId node) {
    if (!isKnownToAll(node, backups.get(node))) {
      unaware = Optional.of(node);
      watch(node);
    }
  }

  /** One node dials another one, and is told what that one knows of it. */
  void connected(NodeId from, NodeId to) {
    if (unaware.equals(Optional.of(from)) && isWitness(from, to, backups.get(from))) {
      unaware = Optional.empty();
    }
    connections.put(new Link(from, to), new Hearing(world.life(from), world.sim(to)));
  }

  void heard(NodeId from, NodeId to) {
    var now = new Hearing(world.life(from), world.sim(to));
    if (now.equals(connections.get(new Link(from, to)))) {
      hearings.put(new Link(from, to), now);
    }
  }

  private boolean isKnownToAll(NodeId node, Backup backup) {
    Optional<UUID> last =
        world.committedImage().flatMap(image -> image.broker(node)).map(BrokerImage::process);
    return last.isPresent()
        && !backup.history.processes().contains(last.get())
        && world.nodes().stream()
            .filter(other -> !other.equals(node))
            .allMatch(other -> knows(other, node, last.get()));
  }

  /** Whether a node has that registration in its image, or will find it when it is started. */
  private boolean knows(NodeId other, NodeId node, UUID registered) {
    return world.isUp(other)
        ? world
            .sim(other)
            .node()
            .image()
            .broker(node)
            .filter(broker -> broker.process().equals(registered))
            .isPresent()
        : durability.holdsAll(
            other, PartitionId.METADATA, committed.of(PartitionId.METADATA).all());
  }

  private boolean hasWitness(NodeId node, Backup backup) {
    return backup.voters.contains(node)
        && backup.voters.stream().anyMatch(other -> isWitness(node, other, backup));
  }

  private boolean isWitness(NodeId node, NodeId other, Backup backup) {
    Hearing hearing = hearings.get(new Link(node, other));
    return hearing != null
        && backup.voters.contains(other)
        && hearing.life.number() > backup.life.number()
        && world.isUp(other)
        && !world.sim(other).isFrozen()
        && hearing.by == world.sim(other);
  }

  /** Looks every millisecond, which is sooner than a node hears that another one has ended. */
  private void watch(NodeId node) {
    if (!unaware.equals(Optional.of(node))) {
      return;
    }
    Optional<SimNode> now = Optional.of(node).filter(world::isUp).map(world::sim);
    if (!now.equals(process)) {
      process = now;
      startedMs = scheduler.nowMs();
    }
    long timeoutMs = world.faults().pace().quorum().electionTimeoutMs();
    boolean late = now.isPresent() && scheduler.nowMs() - startedMs > LONGEST_WAIT * timeoutMs;
    if (late || !hasWitness(node, backups.get(node))) {
      unaware = Optional.empty();
      if (world.isUp(node)) {
        world.bringDown(node, true);
        world.backLater(node);
      }
      disks.get(node).replace();
      world.say(node, "its disk is replaced by an empty one, as nobody can tell that it is older");
      return;
    }
    scheduler.afterMs(1, () -> watch(node));
  }
}

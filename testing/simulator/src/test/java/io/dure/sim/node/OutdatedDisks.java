package io.dure.sim.node;

import io.dure.base.DataDirectoryHistory;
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
 * Keeps disk backups and decides when one may be restored. The node must be able to detect the
 * restore, because otherwise no protocol could protect the data it has lost. A data directory
 * records the incarnations of its node, so a backup of an earlier incarnation is detected by:
 *
 * <ul>
 *   <li>each node whose metadata log has the registration of a later incarnation. If all other
 *       nodes have it, the backup may be restored at any time;
 *   <li>each running node that has received a message from a later incarnation, called a
 *       <em>witness</em>. If there is a witness, the backup may be restored, and the witness must
 *       keep running until the node has connected to it. Otherwise the node loses its whole disk.
 * </ul>
 */
final class OutdatedDisks {
  /**
   * The maximum wait as a fraction of the election timeout: well before the node would vote without
   * having contacted the witness.
   */
  private static final double MAX_WAIT_FRACTION = 0.3;

  /**
   * A backup of a disk.
   *
   * @param history the processes recorded in the data directory
   */
  private record Backup(
      DiskCopy disk,
      NodeIncarnation incarnation,
      List<NodeId> voters,
      DataDirectoryHistory history) {}

  /**
   * Records that the incarnation {@code incarnation} of one node connected and sent a message to a
   * process of another node.
   */
  private record Contact(NodeIncarnation incarnation, SimNode observer) {}

  private record Link(NodeId from, NodeId to) {}

  private final NodeWorld world;
  private final Map<NodeId, SimDisk> disks;
  private final CommittedLogs committed;
  private final DurabilityChecker durability;
  private final SimScheduler scheduler;
  private final Map<NodeId, Backup> backups = new HashMap<>();
  private final Map<Link, Contact> connections = new HashMap<>();
  private final Map<Link, Contact> contacts = new HashMap<>();

  /** The node that has an outdated disk and has not been notified yet. */
  private Optional<NodeId> unaware = Optional.empty();

  /** The last process of that node, and when it was first seen. */
  private Optional<SimNode> process = Optional.empty();

  private long startedMs;

  OutdatedDisks(
      NodeWorld world,
      Map<NodeId, SimDisk> disks,
      CommittedLogs committed,
      DurabilityChecker durability,
      SimScheduler scheduler) {
    this.world = world;
    this.disks = disks;
    this.committed = committed;
    this.durability = durability;
    this.scheduler = scheduler;
  }

  /**
   * Backs up a disk, unless there are fewer than three voters. A sole leader restored from such a
   * backup would lead again until another node contacts it.
   */
  void backUp(NodeId node) {
    if (!world.cluster().isUp(node)) {
      return;
    }
    SimNode sim = world.cluster().sim(node);
    List<NodeId> voters = NodeProbe.voters(sim.node()).nodes();
    if (voters.size() >= 3) {
      backups.put(
          node,
          new Backup(
              disks.get(node).copy(),
              world.processes().incarnation(node),
              voters,
              sim.node().directoryHistory()));
    }
  }

  /** Returns the backup, if the node would be able to detect its restore. */
  Optional<DiskCopy> backupOf(NodeId node) {
    return Optional.ofNullable(backups.get(node))
        .filter(backup -> isKnownToAll(node, backup) || hasWitness(node, backup))
        .map(Backup::disk);
  }

  /** Called after the backup has been restored. */
  void onRestored(NodeId node) {
    if (!isKnownToAll(node, backups.get(node))) {
      unaware = Optional.of(node);
      watch(node);
    }
  }

  /**
   * Called when one node connects to another and learns which of its incarnations that node has
   * seen.
   */
  void connected(NodeId from, NodeId to) {
    if (unaware.equals(Optional.of(from)) && isWitness(from, to, backups.get(from))) {
      unaware = Optional.empty();
    }
    connections.put(
        new Link(from, to),
        new Contact(world.processes().incarnation(from), world.cluster().sim(to)));
  }

  void onMessage(NodeId from, NodeId to) {
    var now = new Contact(world.processes().incarnation(from), world.cluster().sim(to));
    if (now.equals(connections.get(new Link(from, to)))) {
      contacts.put(new Link(from, to), now);
    }
  }

  private boolean isKnownToAll(NodeId node, Backup backup) {
    Optional<UUID> last =
        world
            .cluster()
            .committedImage()
            .flatMap(image -> image.broker(node))
            .map(BrokerImage::process);
    return last.isPresent()
        && !backup.history.processes().contains(last.get())
        && world.nodes().stream()
            .filter(other -> !other.equals(node))
            .allMatch(other -> knows(other, node, last.get()));
  }

  /** Returns true if a node has this registration in its image, or will recover it at startup. */
  private boolean knows(NodeId other, NodeId node, UUID registered) {
    return world.cluster().isUp(other)
        ? world
            .cluster()
            .sim(other)
            .node()
            .image()
            .broker(node)
            .filter(broker -> broker.process().equals(registered))
            .isPresent()
        : durability.containsAll(
            other, PartitionId.METADATA, committed.of(PartitionId.METADATA).all());
  }

  private boolean hasWitness(NodeId node, Backup backup) {
    return backup.voters.contains(node)
        && backup.voters.stream().anyMatch(other -> isWitness(node, other, backup));
  }

  private boolean isWitness(NodeId node, NodeId other, Backup backup) {
    Contact hearing = contacts.get(new Link(node, other));
    return hearing != null
        && backup.voters.contains(other)
        && hearing.incarnation.number() > backup.incarnation.number()
        && world.cluster().isUp(other)
        && !world.cluster().sim(other).isFrozen()
        && hearing.observer == world.cluster().sim(other);
  }

  /** Polls every millisecond, which is faster than a node detects that a peer has exited. */
  private void watch(NodeId node) {
    if (!unaware.equals(Optional.of(node))) {
      return;
    }
    Optional<SimNode> now =
        Optional.of(node).filter(world.cluster()::isUp).map(world.cluster()::sim);
    if (!now.equals(process)) {
      process = now;
      startedMs = scheduler.nowMs();
    }
    long timeoutMs = world.faults().timeouts().quorum().electionTimeoutMs();
    boolean late = now.isPresent() && scheduler.nowMs() - startedMs > MAX_WAIT_FRACTION * timeoutMs;
    if (late || !hasWitness(node, backups.get(node))) {
      unaware = Optional.empty();
      if (world.cluster().isUp(node)) {
        world.processes().bringDown(node, true);
        world.restartLater(node);
      }
      disks.get(node).replace();
      world.log(
          node, "its disk is replaced with an empty one, because the restore is undetectable");
      return;
    }
    scheduler.afterMs(1, () -> watch(node));
  }
}

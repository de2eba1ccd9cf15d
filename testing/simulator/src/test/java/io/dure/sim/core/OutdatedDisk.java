package io.dure.sim.core;

import io.dure.base.NodeId;
import io.dure.sim.SimRng;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Restores an outdated backup on the disk of one voter of the metadata quorum, which cannot detect
 * this on its own. A running process that has connected to a later incarnation of that voter is a
 * witness: it notifies the voter when they reconnect. Without a witness the loss is undetectable,
 * so the voter loses its whole disk instead.
 */
final class OutdatedDisk {
  /** Shorter than the time that any voter waits for connections before it votes. */
  private static final long CONNECTED_WITHIN_MS = 25;

  private record Backup(SimLog.Content log, Object state, int incarnation, List<NodeId> voters) {}

  /** A pair of an observing process and a node that it has connected to. */
  private record Contact(SimNode observer, int incarnation, SimNode node) {}

  private record Restored(SimNode node, Backup backup, int lastIncarnation) {}

  private final CoreWorld world;
  private final Map<SimNode, Backup> backups = new HashMap<>();
  private final Map<Contact, Set<Integer>> seenIncarnations = new HashMap<>();

  /** The node with an outdated disk, until it has caught up. */
  private Optional<Restored> restored = Optional.empty();

  private boolean detected;
  private int watchedIncarnation;
  private long startedMs;

  OutdatedDisk(CoreWorld world) {
    this.world = world;
  }

  /** Occasionally backs up the disk of a running voter. */
  void backUp(SimNode node, SimRng rng) {
    if (rng.chance(500) && node.running() && node.core() instanceof QuorumCore brain) {
      List<NodeId> voters = brain.quorum().voters();
      // A voter waits only for the voters in its log, so only they can be witnesses.
      if (voters.contains(node.id()) && brain.areVotersDurable()) {
        backups.put(
            node,
            new Backup(node.log().durable(), node.durableState(), node.processNumber(), voters));
      }
    }
  }

  /** Restores the backup if there is a backup and a witness. The node must be down. */
  boolean restoreBackup(SimNode node, Runnable loseAll) {
    Backup backup = backups.get(node);
    if (backup == null) {
      return false;
    }
    var now = new Restored(node, backup, node.processNumber());
    if (!hasWitness(now)) {
      return false;
    }
    restored = Optional.of(now);
    detected = false;
    watchedIncarnation = node.processNumber();
    node.restore(backup.log, backup.state);
    watch(now, loseAll);
    return true;
  }

  /** Returns true if the node has an outdated disk and has not caught up yet. */
  boolean affects(SimNode node) {
    return restored.filter(each -> each.node == node).isPresent();
  }

  /**
   * Called when a process starts. An earlier notification about its outdated disk may not be
   * durable.
   */
  void started(SimNode node) {
    if (affects(node)) {
      detected = node.core().isIncomplete();
    }
  }

  void persisted(SimNode node) {
    if (affects(node) && detected && !node.core().isIncomplete()) {
      restored = Optional.empty();
    }
  }

  /**
   * Called for a new connection, on which the peer reports the node's incarnations that it has
   * seen.
   */
  void connected(SimNode node, SimNode peer) {
    if (affects(node) && !detected && isWitness(peer, restored.orElseThrow())) {
      detected = true;
      node.core().onPromisesLost();
    }
    seenIncarnations
        .computeIfAbsent(new Contact(peer, peer.processNumber(), node), _ -> new HashSet<>())
        .add(node.processNumber());
  }

  private boolean hasWitness(Restored older) {
    return older.backup.voters.stream()
        .map(world::node)
        .anyMatch(other -> other != older.node && isWitness(other, older));
  }

  private boolean isWitness(SimNode other, Restored older) {
    return other.running()
        && !other.frozen()
        && older.backup.voters.contains(other.id())
        && seenIncarnations
            .getOrDefault(new Contact(other, other.processNumber(), older.node), Set.of())
            .stream()
            .anyMatch(incarnation ->
                incarnation > older.backup.incarnation && incarnation <= older.lastIncarnation);
  }

  private void watch(Restored older, Runnable loseAll) {
    if (!restored.equals(Optional.of(older))) {
      return;
    }
    if (watchedIncarnation != older.node.processNumber()) {
      watchedIncarnation = older.node.processNumber();
      startedMs = world.scheduler().nowMs();
    }
    boolean late =
        older.node.running()
            && watchedIncarnation > older.lastIncarnation
            && world.scheduler().nowMs() - startedMs > CONNECTED_WITHIN_MS;
    if (!detected && (late || !hasWitness(older))) {
      restored = Optional.empty();
      loseAll.run();
    } else {
      world.scheduler().afterMs(1, () -> watch(older, loseAll));
    }
  }
}

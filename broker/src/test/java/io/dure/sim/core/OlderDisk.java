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
 * Puts an older copy back on the disk of one voter of the metadata quorum, which does not notice by
 * itself. A process that runs and has met a later life of that voter is a witness: it tells the
 * voter when they are connected again. Without a witness nobody could know what the voter has
 * forgotten, so then it loses its whole disk.
 */
final class OlderDisk {
  /** Less than any voter waits for connections before it votes. */
  private static final long CONNECTED_WITHIN_MS = 25;

  private record Backup(SimLog.Content log, Object state, int life, List<NodeId> voters) {}

  /** What a process has met of a node. */
  private record Meeting(SimNode by, int life, SimNode node) {}

  private record Restored(SimNode node, Backup backup, int lastLife) {}

  private final CoreWorld world;
  private final Map<SimNode, Backup> backups = new HashMap<>();
  private final Map<Meeting, Set<Integer>> livesMet = new HashMap<>();

  /** The node that has an older disk, until it holds everything again. */
  private Optional<Restored> restored = Optional.empty();

  private boolean aware;
  private int watchedLife;
  private long startedMs;

  OlderDisk(CoreWorld world) {
    this.world = world;
  }

  /** Copies the disk of a running voter, sometimes. */
  void backUp(SimNode node, SimRng rng) {
    if (rng.chance(500) && node.running() && node.brain() instanceof QuorumBrain brain) {
      List<NodeId> voters = brain.quorum().voters();
      // A voter waits only for those that its log names, so only they can be witnesses.
      if (voters.contains(node.id()) && brain.isDurablyOfItsVoters()) {
        backups.put(
            node, new Backup(node.log().durable(), node.durableState(), node.life(), voters));
      }
    }
  }

  /** Puts the copy back, if there is one and a witness; the node is down. */
  boolean strike(SimNode node, Runnable loseAll) {
    Backup backup = backups.get(node);
    if (backup == null) {
      return false;
    }
    var now = new Restored(node, backup, node.life());
    if (!hasWitness(now)) {
      return false;
    }
    restored = Optional.of(now);
    aware = false;
    watchedLife = node.life();
    node.restore(backup.log, backup.state);
    watch(now, loseAll);
    return true;
  }

  /** Whether the node has an older disk and does not hold everything again yet. */
  boolean isAt(SimNode node) {
    return restored.filter(each -> each.node == node).isPresent();
  }

  /** A process with that disk starts. What it was told before may not be durable. */
  void started(SimNode node) {
    if (isAt(node)) {
      aware = node.brain().isIncomplete();
    }
  }

  void persisted(SimNode node) {
    if (isAt(node) && aware && !node.brain().isIncomplete()) {
      restored = Optional.empty();
    }
  }

  /** A connection begins, with which the peer tells the node what it knows of it. */
  void connected(SimNode node, SimNode peer) {
    if (isAt(node) && !aware && isWitness(peer, restored.orElseThrow())) {
      aware = true;
      node.brain().onPromisesLost();
    }
    livesMet
        .computeIfAbsent(new Meeting(peer, peer.life(), node), _ -> new HashSet<>())
        .add(node.life());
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
        && livesMet.getOrDefault(new Meeting(other, other.life(), older.node), Set.of()).stream()
            .anyMatch(life -> life > older.backup.life && life <= older.lastLife);
  }

  private void watch(Restored older, Runnable loseAll) {
    if (!restored.equals(Optional.of(older))) {
      return;
    }
    if (watchedLife != older.node.life()) {
      watchedLife = older.node.life();
      startedMs = world.scheduler().nowMs();
    }
    boolean late =
        older.node.running()
            && watchedLife > older.lastLife
            && world.scheduler().nowMs() - startedMs > CONNECTED_WITHIN_MS;
    if (!aware && (late || !hasWitness(older))) {
      restored = Optional.empty();
      loseAll.run();
    } else {
      world.scheduler().afterMs(1, () -> watch(older, loseAll));
    }
  }
}

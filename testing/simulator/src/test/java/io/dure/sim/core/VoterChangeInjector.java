package io.dure.sim.core;

import io.dure.base.NodeId;
import io.dure.sim.SimRng;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Requests voter changes from leaders of the metadata quorum at critical moments: several times in
 * succession, and just after an election, while the leader is isolated from most nodes and earlier
 * leaders restart. A correct core rejects changes that are not allowed yet.
 */
final class VoterChangeInjector {
  private final CoreWorld world;
  private final FaultInjector faultInjector;
  private final List<SimNode> nodes;

  /** The mean time between changes, in milliseconds; 0 disables them. */
  private final int changeMs;

  /** The probability, per thousand, that a change is immediately followed by more changes. */
  private final int burstRate;

  /**
   * The probability, per thousand, that a new leader immediately receives a change request and is
   * isolated from most nodes.
   */
  private final int conflictRate;

  private final long electionTimeoutMs;

  VoterChangeInjector(
      CoreWorld world, FaultInjector faultInjector, List<SimNode> nodes, long electionTimeoutMs) {
    this.world = world;
    this.electionTimeoutMs = electionTimeoutMs;
    this.faultInjector = faultInjector;
    this.nodes = nodes;
    SimRng rng = world.rng();
    this.changeMs = rng.chance(250) ? 0 : 10 + rng.below(150);
    this.burstRate = rng.chance(500) ? 0 : 500;
    this.conflictRate = changeMs == 0 || rng.chance(500) ? 0 : 300 + rng.below(500);
  }

  int changeMs() {
    return changeMs;
  }

  /**
   * Requests a change from every node that considers itself the leader. The node may be isolated,
   * so that no other node learns of the change.
   */
  void change() {
    nodes.stream()
        .filter(node -> node.running() && node.core().replica().leads())
        .forEach(leader -> {
          if (rng().chance(conflictRate)) {
            isolate(leader, Optional.empty());
          }
          requestChange(leader);
        });
  }

  private void requestChange(SimNode leader) {
    int wishes = rng().chance(burstRate) ? 2 + rng().below(2) : 1;
    for (int i = 0; i < wishes; i++) {
      NodeId one = rng().pick(nodes).id();
      NodeId other = rng().chance(700) ? one : rng().pick(nodes).id();
      if (leader.running() && leader.core() instanceof QuorumCore quorum) {
        quorum.changeVoters(one.equals(other) ? Set.of(one) : Set.of(one, other));
      }
    }
  }

  /**
   * Makes a new leader change the voters, possibly while isolated, so that consecutive leaders make
   * changes without seeing each other's.
   */
  void onBecameLeader(SimNode leader) {
    if (!world.faultsEnabled() || !rng().chance(conflictRate)) {
      return;
    }
    int life = leader.processNumber();
    if (rng().chance(600)) {
      isolate(leader, Optional.of(rng().pick(nodes)));
    }
    for (int i = 0; i < 2; i++) {
      world
          .scheduler()
          .afterUs(
              rng().between(0, 4_000),
              () -> {
                if (world.faultsEnabled() && leader.running() && leader.processNumber() == life) {
                  requestChange(leader);
                }
              });
    }
    nodes.stream()
        .filter(node -> !node.running())
        .forEach(node ->
            world.scheduler().afterMs(rng().between(0, 20), () -> faultInjector.startNow(node)));
  }

  /**
   * Isolates the node from all nodes except {@code reachable}, long enough for another leader to be
   * elected.
   */
  private void isolate(SimNode node, Optional<SimNode> reachable) {
    long forMs = rng().between(electionTimeoutMs / 2, 4 * electionTimeoutMs);
    nodes.stream()
        .filter(other -> other != node && !reachable.equals(Optional.of(other)))
        .forEach(other -> disconnect(node, other, forMs));
  }

  private void disconnect(SimNode one, SimNode other, long forMs) {
    world.network().block(one.id(), other.id());
    world.network().block(other.id(), one.id());
    world
        .scheduler()
        .afterMs(
            forMs,
            () -> {
              if (world.network().unblock(one.id(), other.id())
                  | world.network().unblock(other.id(), one.id())) {
                faultInjector.connect(one, other);
              }
            });
  }

  /** Sometimes crashes a leader just after it has appended a voter change. */
  void onVotersChanged(SimNode leader, int targetedFaultRate) {
    if (!world.faultsEnabled() || !rng().chance(Math.max(targetedFaultRate, conflictRate / 2))) {
      return;
    }
    int life = leader.processNumber();
    world
        .scheduler()
        .afterUs(
            rng().between(0, 3_000),
            () -> {
              if (world.faultsEnabled() && leader.running() && leader.processNumber() == life) {
                if (rng().chance(500)) {
                  leader.losePower();
                } else {
                  leader.crash();
                }
                faultInjector.notifyPeersOfExit(leader);
                world
                    .scheduler()
                    .afterMs(rng().between(5, 300), () -> faultInjector.startNow(leader));
              }
            });
  }

  private SimRng rng() {
    return world.rng();
  }
}

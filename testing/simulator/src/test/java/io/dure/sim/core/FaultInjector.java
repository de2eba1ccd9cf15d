package io.dure.sim.core;

import io.dure.base.NodeId;
import io.dure.sim.SimRng;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Injects the faults of a run, each at its own rate, until the fault phase ends. */
final class FaultInjector {
  private final CoreWorld world;
  private final Faults faults;
  private final List<SimNode> nodes;
  private final Optional<ControllerModel> controller;

  /** The mean time between reassignments, in milliseconds; 0 disables them. */
  private final int changeMs;

  /**
   * Changes the voters of the metadata quorum. Empty for a partition, whose replicas the controller
   * model changes.
   */
  private final Optional<VoterChangeInjector> voters;

  FaultInjector(
      CoreWorld world, Faults faults, List<SimNode> nodes, Optional<ControllerModel> controller) {
    this.world = world;
    this.faults = faults;
    this.nodes = nodes;
    this.controller = controller;
    this.voters =
        controller.isPresent()
            ? Optional.empty()
            : Optional.of(
                new VoterChangeInjector(
                    world, this, nodes, world.quorumSettings().electionTimeoutMs()));
    this.changeMs =
        voters
            .map(VoterChangeInjector::changeMs)
            .orElseGet(() -> rng().chance(300) ? 0 : 10 + rng().below(400));
  }

  void begin() {
    every(faults.appendMs(), () -> nodes.forEach(node -> node.append(1 + rng().below(4))));
    every(faults.crashMs(), this::crash);
    every(faults.powerLossMs(), this::losePower);
    every(faults.freezeMs(), this::freeze);
    every(faults.leaderCrashLoopMs(), this::crashLeaderAfterWrite);
    every(faults.partitionMs(), this::blockLink);
    every(faults.electionMs(), () -> controller.ifPresent(ControllerModel::elect));
    every(changeMs, this::change);
    every(faults.reconnectMs(), () -> connect(rng().pick(nodes), rng().pick(nodes)));
    every(faults.startMoveMs(), () -> rng().pick(nodes).moveStart());
  }

  /** Requests a reassignment or a voter change. */
  private void change() {
    controller.ifPresent(ControllerModel::change);
    voters.ifPresent(VoterChangeInjector::change);
  }

  void onVotersChanged(SimNode leader) {
    voters.ifPresent(each -> each.onVotersChanged(leader, faults.targetedFaultRate()));
  }

  private SimRng rng() {
    return world.rng();
  }

  private void every(int meanMs, Runnable fault) {
    if (meanMs > 0) {
      world
          .scheduler()
          .afterUs(
              rng().between(1, 2_000L * meanMs),
              () -> {
                if (world.faultsEnabled()) {
                  fault.run();
                  every(meanMs, fault);
                }
              });
    }
  }

  private void crash() {
    SimNode node = rng().pick(nodes);
    if (node.running()) {
      if (rng().chance(400)) {
        node.losePower();
      } else {
        node.crash();
      }
      notifyPeersOfExit(node);
      startLater(node);
    }
  }

  /** Cuts the power of all nodes, or of about half of them. */
  private void losePower() {
    boolean all = rng().chance(700);
    for (SimNode node : nodes) {
      if (node.running() && (all || rng().chance(500))) {
        node.losePower();
        startLater(node);
      }
    }
  }

  void notifyPeersOfExit(SimNode node) {
    int life = node.processNumber();
    for (SimNode other : nodes) {
      if (other != node && rng().chance(500)) {
        world
            .scheduler()
            .afterUs(
                rng().between(100, 20_000),
                () -> {
                  if (!node.running() && node.processNumber() == life) {
                    other.peerGone(node.id());
                  }
                });
      }
    }
  }

  private void startLater(SimNode node) {
    world.scheduler().afterMs(rng().between(0, faults.maxDownMs()), () -> startNow(node));
  }

  void startNow(SimNode node) {
    if (!node.running()) {
      node.start();
      for (SimNode other : nodes) {
        if (other != node) {
          world.scheduler().afterMs(rng().between(0, 30), () -> connect(node, other));
        }
      }
    }
  }

  void connect(SimNode a, SimNode b) {
    if (a != b && a.running() && b.running()) {
      a.connected(b.id());
      b.connected(a.id());
    }
  }

  private void freeze() {
    SimNode node = rng().pick(nodes);
    if (node.running() && !node.frozen()) {
      node.freeze();
      world.scheduler().afterMs(rng().between(1, 2L * faults.maxDownMs()), node::thaw);
    }
  }

  /** Sometimes makes a new leader write a record and crash before a follower can join. */
  void onBecameLeader(SimNode leader) {
    voters.ifPresent(each -> each.onBecameLeader(leader));
    injectTargetedFault(
        leader,
        rng().between(0, 1_500),
        () -> {
          leader.append(1);
          leader.crash();
          world.scheduler().afterMs(rng().between(20, 200), () -> startNow(leader));
        });
  }

  /**
   * Sometimes cuts a node's power just after it has responded to a fence. The fence must survive.
   */
  void onFenceResponse(SimNode node) {
    injectTargetedFault(
        node,
        rng().between(0, 500),
        () -> {
          leader().filter(leader -> leader != node).ifPresent(leader -> isolate(leader, node));
          powerCycle(node);
        });
  }

  /**
   * Sometimes cuts a node's power just after it has reset its log, which may restore the old log,
   * and crashes the leader.
   */
  void onReset(SimNode node) {
    world.count(CoreWorld.Event.LOGS_RESET);
    injectTargetedFault(
        node,
        rng().between(1_000, 15_000),
        () -> {
          powerCycle(node);
          leader()
              .ifPresent(leader -> {
                leader.crash();
                world.scheduler().afterMs(rng().between(50, 300), () -> startNow(leader));
              });
        });
  }

  /**
   * Sometimes cuts a node's power while it deletes its replica, and then reassigns the partition to
   * it.
   */
  void onReplicaDeleted(SimNode node) {
    int life = node.processNumber();
    if (world.faultsEnabled() && rng().chance(400)) {
      world
          .scheduler()
          .afterUs(
              rng().between(0, 6_000),
              () -> {
                if (world.faultsEnabled() && node.running() && node.processNumber() == life) {
                  powerCycle(node);
                  controller.ifPresent(a -> a.addToTarget(node.id()));
                }
              });
    }
  }

  private Optional<SimNode> leader() {
    return nodes.stream().filter(n -> n.running() && n.core().replica().leads()).findFirst();
  }

  /** Temporarily isolates the leader from all nodes but one. */
  private void isolate(SimNode leader, SimNode reachable) {
    var others = new ArrayList<NodeId>(List.of(ControllerModel.ID));
    nodes.stream().filter(n -> n != leader && n != reachable).forEach(n -> others.add(n.id()));
    others.forEach(other -> world.network().block(other, leader.id()));
    world
        .scheduler()
        .afterMs(
            rng().between(20, 100),
            () -> others.forEach(other -> world.network().unblock(other, leader.id())));
  }

  private void powerCycle(SimNode node) {
    node.losePower();
    world.scheduler().afterMs(rng().between(0, 10), () -> startNow(node));
  }

  private void injectTargetedFault(SimNode node, long delayUs, Runnable fault) {
    if (world.faultsEnabled() && rng().chance(faults.targetedFaultRate())) {
      int life = node.processNumber();
      world
          .scheduler()
          .afterUs(
              delayUs,
              () -> {
                if (world.faultsEnabled() && node.running() && node.processNumber() == life) {
                  world.count(CoreWorld.Event.TARGETED_FAULTS);
                  fault.run();
                  notifyPeersOfExit(node);
                }
              });
    }
  }

  /** Makes a leader write a record and crash. It restarts just as its successor does the same. */
  private void crashLeaderAfterWrite() {
    Optional<SimNode> leader = leader();
    if (leader.isPresent()) {
      SimNode node = leader.get();
      node.append(1);
      node.crash();
      notifyPeersOfExit(node);
      world
          .scheduler()
          .afterMs(
              rng().between(10, 150),
              () -> {
                if (world.faultsEnabled() && rng().chance(800)) {
                  crashLeaderAfterWrite();
                }
                startNow(node);
              });
    }
  }

  /** Returns a random node, or sometimes the controller. */
  private NodeId randomEndpoint() {
    return controller.isPresent() && rng().chance(250)
        ? ControllerModel.ID
        : rng().pick(nodes).id();
  }

  private void blockLink() {
    world.count(CoreWorld.Event.BLOCKED_LINKS);
    NodeId from = randomEndpoint();
    NodeId to = randomEndpoint();
    boolean both = rng().chance(300);
    world
        .trace()
        .log("world", () -> "blocks " + from + " -> " + to + (both ? " in both directions" : ""));
    world.network().block(from, to);
    if (both) {
      world.network().block(to, from);
    }
    world
        .scheduler()
        .afterMs(
            rng().between(10, 3L * faults.maxDownMs()),
            () -> {
              boolean was = world.network().unblock(from, to) | world.network().unblock(to, from);
              boolean nodesOnly =
                  !from.equals(ControllerModel.ID) && !to.equals(ControllerModel.ID);
              if (was && nodesOnly) {
                connect(world.node(from), world.node(to));
              }
            });
  }
}

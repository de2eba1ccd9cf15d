package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.List;

/** Injects faults into a run at the rates of its {@link NodeFaults}, until it is stopped. */
final class NodeFaultInjector {
  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final NodeFaults faults;
  private boolean stopped;

  NodeFaultInjector(NodeWorld world, SimScheduler scheduler, SimRng rng, NodeFaults faults) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.faults = faults;
  }

  void begin() {
    beginFailures(1);
    every(faults.churnMs(), world.topics()::churn);
    every(faults.reassignMs(), world.topics()::reassign);
    every(2 * faults.reassignMs(), world.topics()::changeBrokerStates);
  }

  /**
   * Like {@link #begin()}, but reassigns these partitions, and creates and deletes no topics. In
   * most runs nodes go down less often, so that clients that need several leaders make progress.
   */
  void begin(List<PartitionId> partitions) {
    beginFailures(rng.pick(List.of(1, 3, 3, 8)));
    every(faults.reassignMs(), () -> world.topics().reassign(partitions));
    every(2 * faults.reassignMs(), world.topics()::changeBrokerStates);
  }

  private void beginFailures(int uptimeFactor) {
    stopped = false;
    every(uptimeFactor * faults.killMs(), () -> bringDown(randomNode(), false));
    every(uptimeFactor * faults.powerLossMs(), () -> bringDown(randomNode(), true));
    every(uptimeFactor * faults.blackoutMs(), this::blackOut);
    every(faults.freezeMs(), () -> freeze(randomNode()));
    every(faults.partitionMs(), this::blockLink);
    every(faults.breakMs(), () -> world.links().breakStream(randomNode(), randomNode()));
    // A dead stream lasts for seconds, so many runs have none.
    every(
        rng.pick(List.of(0, 0, 2_000, 6_000)),
        () -> world.links().killStream(randomNode(), randomNode()));
    every(
        faults.pauseMs(),
        () -> world.links().pause(randomNode(), randomNode(), rng.between(1, pauseMs())));
    every(
        uptimeFactor * faults.flushFailureMs(),
        () -> world.disk(randomNode()).failFlushAfter(rng.below(4)));
  }

  void end() {
    stopped = true;
  }

  private void every(int ms, Runnable fault) {
    if (ms > 0) {
      scheduler.afterMs(
          rng.between(1, 2L * ms),
          () -> {
            if (!stopped) {
              fault.run();
              every(ms, fault);
            }
          });
    }
  }

  private NodeId randomNode() {
    return rng.pick(world.nodes());
  }

  private long pauseMs() {
    return Math.min(300, faults.maxFaultMs());
  }

  void crash(NodeId node) {
    if (rng.below(3) == 0) {
      freeze(node);
    } else {
      bringDown(node, rng.below(2) == 0);
    }
  }

  private void bringDown(NodeId node, boolean power) {
    if (world.cluster().isUp(node)) {
      world.processes().bringDown(node, power);
      restartLater(node);
    }
  }

  private void blackOut() {
    world.log("all nodes lose power");
    for (NodeId node : world.nodes()) {
      if (world.cluster().isUp(node)) {
        world.processes().bringDown(node, true);
        restartLater(node);
      }
    }
  }

  /**
   * Schedules a restart, also for a node that stopped on its own. The end of the fault phase
   * restarts all nodes that are down at that time, but not those that go down later.
   */
  void restartLater(NodeId node) {
    boolean afterwards = stopped;
    scheduler.afterMs(
        rng.between(1, faults.maxDownMs()),
        () -> {
          if (afterwards || !stopped) {
            world.processes().bringUp(node);
          }
        });
  }

  private void freeze(NodeId node) {
    if (world.cluster().isUp(node) && !world.cluster().sim(node).isFrozen()) {
      SimNode frozen = world.cluster().sim(node);
      world.processes().freeze(node);
      scheduler.afterMs(
          rng.between(10, faults.maxFaultMs()), () -> world.processes().thaw(node, frozen));
    }
  }

  private void blockLink() {
    NodeId one = randomNode();
    NodeId other = randomNode();
    if (one.equals(other)) {
      return;
    }
    List<Boolean> ways = rng.below(3) == 0 ? List.of(true, false) : List.of(true);
    for (boolean there : ways) {
      NodeId from = there ? one : other;
      NodeId to = there ? other : one;
      world.links().block(from, to);
      scheduler.afterMs(
          rng.between(10, faults.maxFaultMs()),
          () -> {
            if (!stopped) {
              world.links().unblock(from, to);
            }
          });
    }
  }
}

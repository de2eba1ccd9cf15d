package io.dure.sim.node;

import io.dure.base.NodeId;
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
    every(faults.killMs(), () -> bringDown(false));
    every(faults.powerLossMs(), () -> bringDown(true));
    every(faults.blackoutMs(), this::blackOut);
    every(faults.freezeMs(), this::freeze);
    every(faults.partitionMs(), this::blockLink);
    every(faults.breakMs(), () -> world.breakStream(randomNode(), randomNode()));
    every(
        faults.pauseMs(), () -> world.pause(randomNode(), randomNode(), rng.between(1, pauseMs())));
    every(faults.flushFailureMs(), () -> world.failFlush(randomNode(), rng.below(4)));
    every(faults.churnMs(), world.topics()::churn);
    every(faults.reassignMs(), world.topics()::reassign);
    every(2 * faults.reassignMs(), world.topics()::changeBrokerStates);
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

  private void bringDown(boolean power) {
    NodeId node = randomNode();
    if (world.isUp(node)) {
      world.bringDown(node, power);
      restartLater(node);
    }
  }

  private void blackOut() {
    world.log("all nodes lose power");
    for (NodeId node : world.nodes()) {
      if (world.isUp(node)) {
        world.bringDown(node, true);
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
            world.bringUp(node);
          }
        });
  }

  private void freeze() {
    NodeId node = randomNode();
    if (world.isUp(node) && !world.sim(node).isFrozen()) {
      SimNode frozen = world.sim(node);
      world.freeze(node);
      scheduler.afterMs(rng.between(10, faults.maxFaultMs()), () -> world.thaw(node, frozen));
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
      world.block(from, to);
      scheduler.afterMs(
          rng.between(10, faults.maxFaultMs()),
          () -> {
            if (!stopped) {
              world.unblock(from, to);
            }
          });
    }
  }
}

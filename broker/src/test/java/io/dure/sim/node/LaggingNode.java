package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.List;

/**
 * One node that is often cut off from all others for a while: what it holds differs from what they
 * hold when they are lost right after.
 */
record LaggingNode(NodeWorld world, SimScheduler scheduler, SimRng rng) {
  void run() {
    scheduler.runForMs(rng.between(20, 600));
    NodeId lagging = rng.pick(world.nodes());
    List<NodeId> others = world.nodes().stream().filter(each -> !each.equals(lagging)).toList();
    if (rng.below(2) == 0) {
      others.forEach(other -> cut(lagging, other));
      scheduler.runForMs(rng.between(1, 1_500));
      others.forEach(other -> mend(lagging, other));
      scheduler.runForMs(rng.between(0, 20));
    }
  }

  private void cut(NodeId one, NodeId other) {
    world.cut(one, other);
    world.cut(other, one);
  }

  private void mend(NodeId one, NodeId other) {
    world.mend(one, other);
    world.mend(other, one);
  }
}

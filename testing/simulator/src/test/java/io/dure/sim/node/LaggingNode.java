package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.List;

/**
 * Often isolates one node for a while, so that its data differs from that of the other nodes when
 * they are lost immediately afterward.
 */
record LaggingNode(NodeWorld world, SimScheduler scheduler, SimRng rng) {
  void run() {
    scheduler.runForMs(rng.between(20, 600));
    NodeId lagging = rng.pick(world.nodes());
    List<NodeId> others = world.nodes().stream().filter(each -> !each.equals(lagging)).toList();
    if (rng.below(2) == 0) {
      others.forEach(other -> disconnect(lagging, other));
      scheduler.runForMs(rng.between(1, 1_500));
      others.forEach(other -> reconnect(lagging, other));
      scheduler.runForMs(rng.between(0, 20));
    }
  }

  private void disconnect(NodeId one, NodeId other) {
    world.links().block(one, other);
    world.links().block(other, one);
  }

  private void reconnect(NodeId one, NodeId other) {
    world.links().unblock(one, other);
    world.links().unblock(other, one);
  }
}

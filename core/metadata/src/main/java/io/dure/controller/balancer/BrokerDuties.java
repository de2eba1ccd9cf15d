package io.dure.controller.balancer;

import io.dure.balance.BrokerDuty;
import io.dure.base.NodeId;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the {@link BrokerDuty} of each broker and the time at which each offline broker went
 * offline. A new controller does not know these times, so the grace period restarts after a
 * controller change.
 *
 * <p>Replicas on an offline broker are not moved until {@code balance.grace.ms} has passed.
 */
final class BrokerDuties {
  private final ControllerContext context;
  private final Map<NodeId, Long> deadSinceMs = new HashMap<>();

  BrokerDuties(ControllerContext context) {
    this.context = context;
  }

  void tick() {
    for (BrokerImage broker : context.image().brokers()) {
      if (broker.live()) {
        deadSinceMs.remove(broker.node());
      } else {
        deadSinceMs.putIfAbsent(broker.node(), context.nowMs());
      }
    }
    deadSinceMs.keySet().removeIf(node -> context.image().broker(node).isEmpty());
  }

  Map<NodeId, BrokerDuty> of(long graceMs) {
    Map<NodeId, BrokerDuty> duties = new TreeMap<>();
    for (BrokerImage broker : context.image().brokers()) {
      if (!broker.controllerOnly()) {
        duties.put(broker.node(), of(broker, graceMs));
      }
    }
    return duties;
  }

  private BrokerDuty of(BrokerImage broker, long graceMs) {
    NodeId node = broker.node();
    if (context.image().isLeaving(node)) {
      return BrokerDuty.DECOMMISSIONED;
    }
    if (broker.live()) {
      // A broker that is shutting down may return; its grace period starts once it is fenced.
      boolean open = !context.image().isDrained(node) && !context.isStopping(node);
      return open ? BrokerDuty.OPEN : BrokerDuty.DRAINED;
    }
    long sinceMs = deadSinceMs.getOrDefault(node, context.nowMs());
    return context.nowMs() - sinceMs >= graceMs ? BrokerDuty.LOST : BrokerDuty.ABSENT;
  }
}

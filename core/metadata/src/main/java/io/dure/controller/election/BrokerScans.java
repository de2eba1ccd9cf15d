package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.controller.state.Backlog;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Scans the partitions on behalf of brokers whose state has changed. Brokers that change while a
 * scan is running share the next scan, so the failure of a rack does not cost one scan per broker.
 */
final class BrokerScans {
  private final Set<NodeId> waiting = new HashSet<>();
  private final Backlog.Pass pass;

  BrokerScans(ControllerContext context, Function<Set<NodeId>, Job> scan) {
    pass =
        context
            .backlog()
            .pass(
                Backlog.Lane.ELECTIONS,
                () -> {
                  Set<NodeId> nodes = new HashSet<>(waiting);
                  waiting.clear();
                  return scan.apply(nodes);
                });
  }

  void request(Collection<NodeId> nodes) {
    if (waiting.addAll(nodes)) {
      pass.request();
    }
  }
}

package io.dure.cli.cluster;

import io.dure.base.NodeId;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.Progress;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.AdminRequest.DescribeNode;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/**
 * The producers without idempotence that still write through a drained broker. They would lose or
 * repeat records if its machine were switched off.
 */
record RemainingProducers(Admin admin, DureAdmin dureAdmin, int broker) {
  /** Sarama refreshes its metadata every ten minutes, which is the longest default. */
  private static final long STUCK_AFTER_MS = 660_000;

  /** Returns their number, which is 0 for a broker that is offline or does not report it. */
  int count(ClusterView view) throws ExecutionException, InterruptedException {
    return view.brokers().stream().anyMatch(it -> it.id() == broker && it.live())
        ? dureAdmin.call(new DescribeNode(NodeId.of(broker))).dependentProducers().orElse(0)
        : 0;
  }

  /** Waits until they have left. */
  void await(TerminalOutput out) throws Exception {
    Progress.await(
        out,
        STUCK_AFTER_MS,
        () -> {
          int count = count(ClusterView.read(admin, true));
          return new Progress.Step(count, "broker " + broker + " " + text(count));
        });
  }

  static String text(int count) {
    return "still serves %s without idempotence; some clients leave only at their next metadata refresh"
        .formatted(Plural.count(count, "producer"));
  }
}

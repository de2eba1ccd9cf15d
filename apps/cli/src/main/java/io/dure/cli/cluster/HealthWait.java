package io.dure.cli.cluster;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Waits until all brokers are live, and all partitions have a leader and their replicas in sync.
 */
final class HealthWait {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(30);

  /** The state must last this long, because a leader reports a change of its ISR with a delay. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final ClusterOptions cluster;

  HealthWait(ClusterOptions cluster) {
    this.cluster = cluster;
  }

  /** Prints each new obstacle to standard error, and throws if one remains at the timeout. */
  void await() throws ExecutionException, InterruptedException {
    cluster.settings(); // an unknown profile is no reason to wait
    Duration timeout =
        cluster.isGiven("--timeout") ? Duration.ofMillis(cluster.timeoutMs) : DEFAULT_TIMEOUT;
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    Optional<String> last = Optional.of("");
    for (Optional<String> now = poll(); now.isPresent() || last.isPresent(); now = poll()) {
      if (now.isPresent() && System.nanoTime() - deadlineNs >= 0) {
        throw new CommandException(
            "the cluster is not healthy after %d s: %s".formatted(timeout.toSeconds(), now.get()));
      }
      if (now.isPresent() && !now.equals(last)) {
        TerminalOutput.standardError().line("waiting: " + now.get());
      }
      last = now;
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /** Connects each time, because the bootstrap broker may be the one that is restarting. */
  private Optional<String> poll() throws ExecutionException, InterruptedException {
    Admin admin;
    try {
      admin = cluster.connection().admin();
    } catch (CommandException e) {
      return String.valueOf(e.getMessage()).lines().findFirst();
    }
    try {
      return obstacle(
          ClusterView.read(admin, true).without(cluster.connection().unresponsive().ids()));
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof RetriableException)) {
        throw e;
      }
      return Optional.of("the cluster does not respond");
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  static Optional<String> obstacle(ClusterView view) {
    List<Integer> offline =
        view.brokers().stream().filter(it -> !it.live()).map(ClusterView.Broker::id).toList();
    long behind = view.topics().stream().filter(ClusterView.Partition::isUnderReplicated).count();
    if (!offline.isEmpty()) {
      return Optional.of(Plural.list("broker", offline) + " offline");
    }
    if (view.controller().isEmpty()) {
      return Optional.of("no controller");
    }
    if (!view.withoutLeader().isEmpty()) {
      return Optional.of(
          Plural.count(view.withoutLeader().size(), "partition") + " without a leader");
    }
    return behind == 0
        ? Optional.empty()
        : Optional.of(Plural.count(behind, "partition") + " with replicas out of sync");
  }
}

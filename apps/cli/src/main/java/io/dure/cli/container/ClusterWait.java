package io.dure.cli.container;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ConnectionProbe.Result;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.Node;
import picocli.CommandLine;

/**
 * Waits for a cluster that is still starting. Init containers rely on Kafka's tools to do this,
 * whereas a command of {@code dure} fails immediately if no broker is listening.
 */
public final class ClusterWait {
  /** The default of {@code default.api.timeout.ms} in Kafka's tools. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  private static final int RETRY_BACKOFF_MS = 250;

  @CommandLine.Command
  private static final class Options {
    @CommandLine.Mixin ClusterOptions cluster = new ClusterOptions();
  }

  private final Translation.Online call;
  private final ClusterOptions cluster;
  private final long deadlineNs;

  public ClusterWait(Translation.Online call) {
    this.call = call;
    var options = new Options();
    new CommandLine(options)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs(call.connection().toArray(String[]::new));
    cluster = options.cluster;
    boolean hasTimeout =
        cluster
            .settings()
            .fromFile()
            .containsKey(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG);
    Duration timeout =
        call.timeout().orElse(hasTimeout ? Duration.ofMillis(cluster.timeoutMs) : DEFAULT_TIMEOUT);
    cluster.timeoutMs = Math.toIntExact(timeout.toMillis());
    deadlineNs = System.nanoTime() + timeout.toNanos();
  }

  /** Returns the time limit of the call, which also applies to each of its commands. */
  public int timeoutMs() {
    return cluster.timeoutMs;
  }

  public Translation.Cluster await() throws ExecutionException, InterruptedException {
    while (cluster.connection().probeBootstrap().values().stream()
            .allMatch(ClusterWait::mayBeStarting)
        && hasTime()) {
      Thread.sleep(RETRY_BACKOFF_MS);
    }
    try (Admin admin = cluster.connection().admin()) {
      while (true) {
        DescribeClusterResult described = admin.describeCluster();
        List<Node> brokers =
            described.nodes().get().stream().sorted(Comparator.comparingInt(Node::id)).toList();
        if (brokers.size() >= call.brokers()) {
          return new Translation.Cluster(
              described.clusterId().get(), brokers, new TreeSet<>(Topics.names(admin)));
        }
        if (!hasTime()) {
          throw new CommandException(
              "expected %d brokers, but the cluster has %d"
                  .formatted(call.brokers(), brokers.size()));
        }
        Thread.sleep(RETRY_BACKOFF_MS);
      }
    }
  }

  private boolean hasTime() {
    return System.nanoTime() - deadlineNs < 0;
  }

  private static boolean mayBeStarting(Result result) {
    return switch (result) {
      case Result.Unresolved _, Result.Rejected _, Result.Unresponsive _, Result.Closed _ -> true;
      case Result.Kafka _, Result.NotKafka _, Result.NeedsTls _, Result.TlsFailed _ -> false;
    };
  }
}

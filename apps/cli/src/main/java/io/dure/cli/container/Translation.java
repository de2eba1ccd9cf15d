package io.dure.cli.container;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;
import org.apache.kafka.common.Node;

/** What Dure does in place of one call of a Kafka tool. */
public sealed interface Translation {
  /** A call that needs no cluster, and only prints these lines. */
  record Offline(List<String> lines) implements Translation {}

  /**
   * A call that waits for a cluster.
   *
   * @param connection the options with which a command selects the cluster
   * @param brokers the number of brokers to wait for
   * @param timeout the time to wait, if the call specifies it
   * @param steps returns what to do once the cluster has responded
   */
  record Online(
      List<String> connection,
      int brokers,
      Optional<Duration> timeout,
      Function<Cluster, List<Step>> steps)
      implements Translation {}

  /**
   * The response of the cluster.
   *
   * @param topics the topics that the user may describe, except internal ones
   */
  record Cluster(String id, List<Node> brokers, SortedSet<String> topics) {}

  sealed interface Step {}

  record Print(String line) implements Step {}

  /** Runs a command of {@code dure}, to which the connection options are added. */
  record Run(List<String> command) implements Step {}
}

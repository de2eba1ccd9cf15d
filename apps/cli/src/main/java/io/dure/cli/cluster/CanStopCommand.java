package io.dure.cli.cluster;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure broker can-stop}: tells a script whether the other brokers can replace one. */
@Command(
    name = "can-stop",
    mixinStandardHelpOptions = true,
    description =
        "Check that all partitions accept writes without a broker. Exits with 1 if they do not.")
final class CanStopCommand implements Callable<Integer> {
  private static final int MAX_NAMES_SHOWN = 10;
  private static final int MODES_TIMEOUT_MS = 30_000;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "N", description = "Broker ID.")
  int broker;

  @Option(
      names = "--allow-outage",
      description =
          "Succeed although some partitions, or the metadata quorum, have too few replicas to ever do without the broker.")
  boolean allowsOutage;

  @Override
  public Integer call() throws Exception {
    Admin admin = cluster.connection().majorityAdmin();
    try {
      ClusterView view = ClusterView.read(admin, true);
      List<Integer> known = view.brokers().stream().map(ClusterView.Broker::id).toList();
      if (!known.contains(broker)) {
        throw new CommandException(
            "unknown broker ID %d; the cluster has %s"
                .formatted(broker, Plural.list("broker", known)));
      }
      Map<ConfigResource, Config> configs =
          admin
              .describeConfigs(view.byTopic().keySet().stream().map(it -> topic(it)).toList())
              .all()
              .get();
      StopImpact impact =
          StopImpact.of(
              broker,
              view,
              BrokerCommand.voters(admin),
              it -> required(it, Objects.requireNonNull(configs.get(topic(it.topic())))));
      int producers = countProducers(admin, view, impact);
      boolean canStop =
          producers == 0 && (allowsOutage ? !impact.isWorthWaiting() : impact.isSafe());
      print(impact, producers, canStop, TerminalOutput.standard());
      return canStop ? 0 : 1;
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  /**
   * Returns the producers that have yet to leave a drained broker. A broker in service sends them
   * away on SIGTERM, and those of a partition that only this broker can lead never leave.
   */
  private int countProducers(Admin admin, ClusterView view, StopImpact impact) throws Exception {
    boolean leadsUnprotected =
        view.topics().stream()
            .filter(it -> it.leader().equals(Optional.of(broker)))
            .anyMatch(it -> impact.unprotected().contains(it.topicPartition().toString()));
    return leadsUnprotected || BrokerModes.read(admin, MODES_TIMEOUT_MS).of(broker).isEmpty()
        ? 0
        : new RemainingProducers(admin, cluster.connection().dureAdmin(), broker).count(view);
  }

  private static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  /** One of two replicas continues alone only if the topic itself allows that. */
  private static int required(ClusterView.Partition partition, Config config) {
    ConfigEntry entry = config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
    int minInSync = Integer.parseInt(entry.value());
    int replicas = partition.replicas().size() - partition.adding().size();
    boolean isOwn =
        entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
            && !Topic.isInternal(partition.topic());
    return replicas == 2 && minInSync == 1 && isOwn ? 1 : Math.max(replicas / 2 + 1, minInSync);
  }

  private void print(StopImpact impact, int producers, boolean canStop, TerminalOutput out) {
    if (cluster.json()) {
      out.line(
          Json.write(
              object(
                  "broker", broker,
                  "canStop", canStop,
                  "losesMajority", impact.losesMajority(),
                  "indispensableVoter", impact.isIndispensableVoter(),
                  "atRisk", impact.atRisk(),
                  "unprotected", impact.unprotected(),
                  "dependentProducers", producers)));
      return;
    }
    boolean isWorthWaiting = impact.isWorthWaiting() || producers > 0;
    out.line(
        canStop
            ? out.style(Style.GOOD, "broker " + broker + " can be stopped")
            : out.style(
                Style.BAD,
                "broker " + broker + " must not be stopped" + (isWorthWaiting ? " now" : "")));
    if (impact.losesMajority()) {
      out.line("  the metadata quorum would lose its majority");
    }
    if (producers > 0) {
      out.line("  it " + RemainingProducers.text(producers));
    }
    printNames(impact.atRisk(), "would have too few replicas in sync", out);
    printNames(impact.unprotected(), "cannot accept writes without it at any time", out);
    if (impact.isIndispensableVoter()) {
      out.line("  the metadata quorum cannot continue without it at any time");
    }
    if (!canStop && !isWorthWaiting) {
      out.line("Waiting does not help. Add replicas, or accept the outage with --allow-outage.");
    }
  }

  private static void printNames(List<String> partitions, String what, TerminalOutput out) {
    if (!partitions.isEmpty()) {
      int shown = Math.min(MAX_NAMES_SHOWN, partitions.size());
      out.line(
          "  %s %s: %s%s"
              .formatted(
                  Plural.count(partitions.size(), "partition"),
                  what,
                  String.join(", ", partitions.subList(0, shown)),
                  shown < partitions.size() ? ", …" : ""));
    }
  }
}

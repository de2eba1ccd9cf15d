package io.dure.cli.cluster;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.config.Feature;
import io.dure.rpc.NodeStatus;
import io.dure.text.PrintableText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.QuorumInfo;

/**
 * The progress of an upgrade.
 *
 * @param features the finalized level of each feature
 */
record UpgradeState(Map<String, Integer> features, List<Node> nodes) {

  /**
   * A broker or a controller-only node.
   *
   * @param version empty if it is offline, or has not responded
   */
  record Node(int id, Optional<String> address, Optional<String> version) {}

  enum Stage {
    /** No running broker supports a higher level than the cluster has. */
    FINALIZED,
    /** Some brokers run an earlier release than others. */
    ROLLING,
    /**
     * The running brokers are upgraded, but only the controller knows the release of the others.
     */
    UNKNOWN,
    READY
  }

  static UpgradeState read(Admin admin, ClusterOptions cluster)
      throws ExecutionException, InterruptedException {
    Map<String, Integer> features = features(admin);
    // Only Dure has this report. It also shows a missing permission, which the nodes' reports hide.
    BalanceView.read(cluster.connection().dureAdmin());
    Map<Integer, Optional<String>> addresses = new TreeMap<>();
    QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
    Stream.concat(quorum.voters().stream(), quorum.observers().stream())
        .forEach(it -> addresses.put(it.replicaId(), Optional.empty()));
    admin
        .describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
        .nodes()
        .get()
        .forEach(it -> addresses.put(it.id(), Optional.of(it.host() + ":" + it.port())));
    Map<Integer, String> versions =
        NodeReports.each(
            new NodeReports(cluster.connection().dureAdmin(), cluster.timeoutMs)
                .statuses(addresses.keySet()),
            NodeStatus::version);
    List<Node> nodes = new ArrayList<>();
    addresses.forEach(
        (id, address) -> nodes.add(new Node(id, address, Optional.ofNullable(versions.get(id)))));
    return new UpgradeState(features, nodes).requireKnownReleases();
  }

  static Map<String, Integer> features(Admin admin)
      throws ExecutionException, InterruptedException {
    var described = admin.describeFeatures().featureMetadata().get();
    Map<String, Integer> levels = new TreeMap<>();
    described.supportedFeatures().keySet().forEach(name -> levels.put(name, 0));
    described
        .finalizedFeatures()
        .forEach((name, it) -> levels.put(name, (int) it.maxVersionLevel()));
    return levels;
  }

  UpgradeState requireKnownReleases() {
    for (Node node : nodes) {
      if (node.version().filter(Release::isLater).isPresent()) {
        throw new CommandException(
            "broker %d runs release %s, which is later than this command; use the command of that release"
                .formatted(node.id(), PrintableText.escape(node.version().orElseThrow())));
      }
    }
    return this;
  }

  int level() {
    return features.getOrDefault(Feature.DURE_VERSION.featureName(), 0);
  }

  /** Returns the level of the latest release that a broker runs. */
  int target() {
    return nodes.stream()
        .flatMap(it -> it.version().stream())
        .map(Release::levelOf)
        .reduce(Math.max(level(), Feature.LOWEST_DURE_VERSION), Math::max);
  }

  List<String> enables() {
    return Release.enabledBetween(level(), target());
  }

  List<Node> outdated() {
    int target = target();
    return nodes.stream()
        .filter(it -> it.version().filter(own -> Release.levelOf(own) < target).isPresent())
        .toList();
  }

  private List<Node> silent() {
    return nodes.stream().filter(it -> it.version().isEmpty()).toList();
  }

  Stage stage() {
    if (!outdated().isEmpty()) {
      return Stage.ROLLING;
    } else if (target() > level()) {
      return silent().isEmpty() ? Stage.READY : Stage.UNKNOWN;
    }
    // A broker that has not responded may be the only upgraded one, unless no later level exists.
    return silent().isEmpty() || level() >= Feature.DURE_VERSION.max()
        ? Stage.FINALIZED
        : Stage.UNKNOWN;
  }

  /** Returns the stage in a sentence, with the next step. */
  String summary() {
    String release = Release.versionOf(target());
    return switch (stage()) {
      case FINALIZED -> "The cluster has all features of release %s.".formatted(release);
      case ROLLING ->
          "The upgrade to %s is in progress. Upgrade %s next."
              .formatted(release, names(outdated()));
      case UNKNOWN ->
          "The release of %s is unknown. An upgrade can be finalized only if every registered broker has started with the new release."
              .formatted(names(silent()));
      case READY ->
          "All brokers run %s. Once you no longer need a downgrade, run: %s upgrade finalize"
              .formatted(release, DURE);
    };
  }

  private static String names(List<Node> nodes) {
    return nodes.stream()
        .map(it -> String.valueOf(it.id()))
        .collect(Collectors.joining(", ", nodes.size() == 1 ? "broker " : "brokers ", ""));
  }
}

package io.dure.cli.cluster;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.ClusterView.Partition;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code dure broker recover}: recovers partitions that have permanently lost a majority of their
 * replicas, using the surviving replicas. Performs a dry run unless the user accepts the data loss.
 */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Recover leaderless partitions from their surviving replicas.",
      "Use this only if the lost brokers will never return. Without --yes-lose-data, it only",
      "shows what may be lost. Waits up to 45 s for a controller unless --timeout is given."
    })
final class RecoverCommand implements Callable<Integer> {
  /**
   * The default timeout of this command. It typically runs after a crash, when the controller
   * election may take up to {@code unclean.restart.wait.ms} (30 seconds by default).
   */
  private static final int TIMEOUT_MS = 45_000;

  /**
   * The time that a new controller needs to detect offline brokers and the partitions that they
   * led.
   */
  private static final Duration NEW_CONTROLLER_DELAY = Duration.ofSeconds(2);

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "TOPIC[-PARTITION]",
      arity = "0..*",
      description = "Topics or partitions to recover (default: all partitions without a leader).")
  List<String> wanted = List.of();

  @Option(
      names = "--yes-lose-data",
      description =
          "Perform the recovery. Records that exist only on the lost replicas are lost permanently.")
  boolean yes;

  @Option(
      names = "--dry-run",
      description =
          "Show the state of each replica and which one would become leader. This is the default.")
  boolean dryRun;

  @Override
  public Integer call() throws Exception {
    if (yes && dryRun) {
      throw new CommandException("--dry-run and --yes-lose-data are mutually exclusive");
    }
    if (!cluster.isGiven("--timeout")) {
      cluster.timeoutMs = TIMEOUT_MS;
    }
    try (Admin admin = cluster.connection().majorityAdmin()) {
      ClusterView view = awaitControllerView(admin);
      Set<Integer> live =
          view.brokers().stream()
              .filter(ClusterView.Broker::live)
              .map(ClusterView.Broker::id)
              .collect(Collectors.toCollection(TreeSet::new));
      List<Partition> leaderless = view.withoutLeader().stream().filter(this::isWanted).toList();
      if (leaderless.isEmpty()) {
        cluster
            .format()
            .print(
                object("partitions", List.of()),
                wanted.isEmpty()
                    ? "all partitions have a leader; nothing to recover"
                    : "no matching partition is without a leader; nothing to recover");
        return 0;
      }
      Map<Partition, SurvivingReplicas> survivors =
          SurvivingReplicas.read(
              new NodeReports(cluster.connection().dureAdmin(), cluster.timeoutMs),
              leaderless,
              live);
      if (!cluster.json()) {
        TerminalOutput terminalOutput = TerminalOutput.standard();
        terminalOutput.table(
            SurvivingReplicas.HEADINGS,
            survivors.values().stream().flatMap(each -> each.rows().stream()).toList());
        terminalOutput.blank();
        Set<Integer> failedBrokers = new TreeSet<>();
        survivors.values().forEach(each -> failedBrokers.addAll(each.failedBrokers()));
        if (!yes && !failedBrokers.isEmpty()) {
          terminalOutput.line(
              "Replicas on "
                  + Plural.list("broker", failedBrokers)
                  + " are offline because of a disk failure and are treated as lost. Try a"
                  + " restart first: replicas that become readable again are not lost.");
        }
      }
      Map<Partition, String> outcomes = yes ? recover(admin, leaderless) : Map.of();
      if (cluster.json()) {
        TerminalOutput.standard()
            .line(
                Json.write(
                    object(
                        "done",
                        yes,
                        "partitions",
                        rows(List.copyOf(survivors.values()), outcomes))));
      } else {
        show(List.copyOf(survivors.values()), outcomes);
      }
      return outcomes.values().stream().allMatch("recovered"::equals) ? 0 : 1;
    }
  }

  /**
   * Returns the cluster state once a controller is active, waiting for an election if necessary.
   * Without a controller, partitions keep their last leader and do not appear to be offline.
   */
  private static ClusterView awaitControllerView(Admin admin)
      throws ExecutionException, InterruptedException {
    long startedNs = System.nanoTime();
    ClusterView view = ClusterView.read(admin, true);
    // A broker that has just started does not respond until there is a controller.
    boolean waited = System.nanoTime() - startedNs > NEW_CONTROLLER_DELAY.toNanos();
    if (view.controller().isPresent() && !waited) {
      return view;
    }
    admin.describeMetadataQuorum().quorumInfo().get();
    Thread.sleep(NEW_CONTROLLER_DELAY);
    return ClusterView.read(admin, true);
  }

  private boolean isWanted(Partition partition) {
    return wanted.isEmpty()
        || wanted.contains(partition.topic())
        || wanted.contains(name(partition));
  }

  private static String name(Partition partition) {
    return partition.topic() + "-" + partition.index();
  }

  /** Returns the outcome for each partition. */
  private static Map<Partition, String> recover(Admin admin, List<Partition> leaderless)
      throws Exception {
    Map<TopicPartition, Partition> requested = new LinkedHashMap<>();
    leaderless.forEach(each -> requested.put(new TopicPartition(each.topic(), each.index()), each));
    Map<TopicPartition, Optional<Throwable>> results =
        admin.electLeaders(ElectionType.UNCLEAN, requested.keySet()).partitions().get();
    Map<Partition, String> outcomes = new LinkedHashMap<>();
    requested.forEach((of, partition) ->
        outcomes.put(
            partition,
            results
                .getOrDefault(of, Optional.empty())
                .map(failure -> "not recovered: " + failure.getMessage())
                .orElse("recovered")));
    return outcomes;
  }

  private static List<Map<String, Object>> rows(
      List<SurvivingReplicas> leaderless, Map<Partition, String> outcomes) {
    return leaderless.stream()
        .map(each ->
            object(
                "topic", each.partition().topic(),
                "partition", each.partition().index(),
                "left", each.surviving(),
                "lost", each.lost(),
                "outcome", Optional.ofNullable(outcomes.get(each.partition())),
                "copies", each.asMaps(),
                "wouldLead", each.wouldLead(),
                "lacking", each.missingRecords(),
                "remoteEnd", each.remoteEnd()))
        .toList();
  }

  private void show(List<SurvivingReplicas> leaderless, Map<Partition, String> outcomes) {
    TerminalOutput terminalOutput = TerminalOutput.standard();
    var rows = new ArrayList<List<Cell>>();
    for (SurvivingReplicas each : leaderless) {
      rows.add(
          List.of(
              new Cell(name(each.partition()), Style.NAME),
              Cell.of(numbers(each.surviving())),
              new Cell(numbers(each.lost()), Style.BAD),
              Cell.of(outcomes.getOrDefault(each.partition(), "-"))));
    }
    terminalOutput.table(
        List.of("PARTITION", "SURVIVING REPLICAS", "LOST REPLICAS", "OUTCOME"), rows);
    SurvivingReplicas.unrecoverableHint(leaderless).ifPresent(terminalOutput::line);
    leaderless.forEach(each -> each.lossHint().ifPresent(terminalOutput::line));
    leaderless.forEach(each -> each.remoteHint().ifPresent(terminalOutput::line));
    if (yes) {
      terminalOutput.line(
          "The recovery is recorded in audit.log in the controller's data directory. Missing"
              + " replicas are recreated automatically if enough brokers are available.");
      return;
    }
    Set<Integer> lost = new TreeSet<>();
    leaderless.forEach(each -> lost.addAll(each.lost()));
    terminalOutput.line(
        "No changes were made. Too few replicas survive to determine which records were"
            + " acknowledged.");
    terminalOutput.line(
        "Records that exist only on the lost replicas would be lost, and their offsets reused.");
    terminalOutput.line(
        "If "
            + (lost.isEmpty() ? "the lost brokers" : Plural.list("broker", lost))
            + " can be restarted with the data intact, do that instead to avoid data loss.");
    terminalOutput.line(
        "Otherwise, run this command with "
            + terminalOutput.style(Style.BAD, "--yes-lose-data")
            + " to recover without the lost replicas.");
  }

  private static String numbers(List<Integer> ids) {
    return ids.isEmpty()
        ? "none"
        : ids.stream().sorted().map(String::valueOf).collect(Collectors.joining(", "));
  }
}

package io.dure.cli.cluster;

import static io.dure.base.Json.object;

import io.dure.base.Json;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.ClusterView.Partition;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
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
 * {@code dure broker recover}: lets partitions that have lost most of their replicas for good
 * continue with the remaining ones. Only shows what would happen, unless the user accepts the loss
 * of records.
 */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Have partitions without a leader go on with the copies that are left.",
      "For brokers that will never come back; shows what may be lost, and does nothing more",
      "without --yes-lose-data. Waits up to 45 s for a controller unless --timeout is given."
    })
final class RecoverCommand implements Callable<Integer> {
  /**
   * The default timeout of this command. It is typically run after a crash, when the election of
   * the controller may take {@code unclean.restart.wait.ms}, 30 seconds by default.
   */
  private static final int TIMEOUT_MS = 45_000;

  /** A new controller needs this time to find the dead brokers and the partitions that they led. */
  private static final Duration NEW_CONTROLLER_DELAY = Duration.ofSeconds(2);

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "TOPIC[-PARTITION]",
      arity = "0..*",
      description = "Only these; all that have no leader when none is named.")
  List<String> wanted = List.of();

  @Option(
      names = "--yes-lose-data",
      description = "Do it: records that only the lost copies held are gone for good.")
  boolean yes;

  @Option(
      names = "--dry-run",
      description =
          "Only tell what each copy holds and which would lead; so it is without options.")
  boolean dryRun;

  @Override
  public Integer call() throws Exception {
    if (yes && dryRun) {
      throw new CommandException("--dry-run only tells, --yes-lose-data does it: give one of them");
    }
    if (!cluster.isGiven("--timeout")) {
      cluster.timeoutMs = TIMEOUT_MS;
    }
    try (Admin admin = cluster.majorityAdmin()) {
      ClusterView view = controlledView(admin);
      Set<Integer> live =
          view.brokers().stream()
              .filter(ClusterView.Broker::live)
              .map(ClusterView.Broker::id)
              .collect(Collectors.toCollection(TreeSet::new));
      List<Partition> leaderless = view.withoutLeader().stream().filter(this::isWanted).toList();
      if (leaderless.isEmpty()) {
        cluster.say(
            object("partitions", List.of()),
            wanted.isEmpty()
                ? "every partition has a leader; there is nothing to recover"
                : "none of them is without a leader; there is nothing to recover");
        return 0;
      }
      Map<Partition, SurvivingReplicas> copies =
          SurvivingReplicas.read(
              new NodeReports(cluster.dureAdmin(), cluster.timeoutMs), leaderless, live);
      if (!cluster.json()) {
        TerminalOutput terminalOutput = TerminalOutput.standard();
        terminalOutput.table(
            SurvivingReplicas.HEADS,
            copies.values().stream().flatMap(each -> each.rows().stream()).toList());
        terminalOutput.blank();
        Set<Integer> mute = new TreeSet<>();
        copies.values().forEach(each -> mute.addAll(each.outOfUse()));
        if (!yes && !mute.isEmpty()) {
          terminalOutput.line(
              "The disk has failed under copies of brokers "
                  + numbers(List.copyOf(mute))
                  + ": they count as lost. Restart these brokers first: what can be read again is"
                  + " no longer lost.");
        }
      }
      Map<Partition, String> outcomes = yes ? recover(admin, leaderless) : Map.of();
      if (cluster.json()) {
        TerminalOutput.standard()
            .line(
                Json.write(
                    object(
                        "done", yes, "partitions", rows(List.copyOf(copies.values()), outcomes))));
      } else {
        show(List.copyOf(copies.values()), outcomes);
      }
      return outcomes.values().stream().allMatch("recovered"::equals) ? 0 : 1;
    }
  }

  /**
   * Returns the cluster as a controller maintains it. Without one, partitions keep their last
   * leader and none seems lost, so this method waits for an election that is in progress.
   */
  private static ClusterView controlledView(Admin admin)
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
    Map<TopicPartition, Partition> asked = new LinkedHashMap<>();
    leaderless.forEach(each -> asked.put(new TopicPartition(each.topic(), each.index()), each));
    Map<TopicPartition, Optional<Throwable>> results =
        admin.electLeaders(ElectionType.UNCLEAN, asked.keySet()).partitions().get();
    Map<Partition, String> outcomes = new LinkedHashMap<>();
    asked.forEach((of, partition) ->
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
                "left", each.left(),
                "lost", each.lost(),
                "outcome", Optional.ofNullable(outcomes.get(each.partition())),
                "copies", each.asMaps(),
                "wouldLead", each.wouldLead(),
                "lacking", each.lacking()))
        .toList();
  }

  private void show(List<SurvivingReplicas> leaderless, Map<Partition, String> outcomes) {
    TerminalOutput terminalOutput = TerminalOutput.standard();
    var rows = new ArrayList<List<Cell>>();
    for (SurvivingReplicas each : leaderless) {
      rows.add(
          List.of(
              new Cell(name(each.partition()), Ink.NAME),
              Cell.of(numbers(each.left())),
              new Cell(numbers(each.lost()), Ink.BAD),
              Cell.of(outcomes.getOrDefault(each.partition(), "-"))));
    }
    terminalOutput.table(List.of("PARTITION", "COPIES LEFT", "COPIES LOST", "OUTCOME"), rows);
    SurvivingReplicas.adviceWhereNoneIsLeft(leaderless).ifPresent(terminalOutput::line);
    if (yes) {
      terminalOutput.line(
          "what was done stands in audit.log in the data folder of the controller; the copies that"
              + " are missing now are made by themselves where there are brokers for them");
      return;
    }
    Set<Integer> lost = new TreeSet<>();
    leaderless.forEach(each -> lost.addAll(each.lost()));
    terminalOutput.line(
        "Nothing was done. Too few copies of these partitions are left to know what was"
            + " acknowledged:");
    terminalOutput.line(
        "records that only the lost copies hold would be gone for good, and offsets be used"
            + " again.");
    terminalOutput.line(
        "If brokers "
            + numbers(List.copyOf(lost))
            + " can come back with their data, start them instead: nothing is lost then.");
    terminalOutput.line(
        "If not: " + terminalOutput.ink(Ink.BAD, "--yes-lose-data") + " goes on without them.");
  }

  private static String numbers(List<Integer> ids) {
    return ids.isEmpty()
        ? "none"
        : ids.stream().sorted().map(String::valueOf).collect(Collectors.joining(", "));
  }
}

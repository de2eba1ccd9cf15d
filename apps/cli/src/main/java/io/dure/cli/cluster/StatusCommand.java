package io.dure.cli.cluster;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.doctor.BrokenLink;
import io.dure.rpc.NodeStatus;
import io.dure.text.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure status}: shows a summary of the cluster. The exit status is 1 if a partition has no
 * leader.
 */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = "Show a summary of the brokers and topics.")
public final class StatusCommand implements Callable<Integer> {
  private static final int MAX_PROBLEMS_SHOWN = 20;

  /** With more topics than this, only those with problems are listed. */
  private static final int MAX_TOPICS_SHOWN = 30;

  /** The timeout for the disk state. Slower brokers are omitted. */
  private static final long DISKS_MS = 2_000;

  /**
   * The timeout for the link state. Nodes that are queried through the controller take the longest.
   */
  private static final int LINKS_MS = 3_000;

  /** The timeout for the settings that list drained and decommissioned brokers. */
  private static final int SETTINGS_MS = 2_000;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(names = "--internal", description = "Include internal topics.")
  boolean internal;

  @Option(
      names = "--wait-healthy",
      description =
          "First wait until all brokers are live and all replicas are in sync. Fails after"
              + " --timeout, by default 30 minutes.")
  boolean waitHealthy;

  @Override
  public Integer call() throws Exception {
    if (waitHealthy) {
      new HealthWait(cluster).await();
    }
    Admin admin = cluster.connection().admin();
    try {
      // Problems with internal topics are reported even if the topics are not shown.
      ClusterView view =
          ClusterView.read(admin, true).without(cluster.connection().unresponsive().ids());
      Set<String> shown =
          internal ? view.byTopic().keySet() : Set.copyOf(admin.listTopics().names().get());
      List<Integer> live =
          view.brokers().stream()
              .filter(ClusterView.Broker::live)
              .map(ClusterView.Broker::id)
              .toList();
      Map<Integer, NodeStatus> statuses =
          new NodeReports(cluster.connection().dureAdmin(), LINKS_MS).statuses(live);
      List<BrokenLink> links =
          BrokenLink.among(
              live,
              NodeReports.each(statuses, NodeStatus::unheard),
              statuses.values().stream().flatMap(it -> it.brokenLinks().stream()).toList());
      BrokerModes modes = BrokerModes.read(admin, SETTINGS_MS);
      if (cluster.json()) {
        Map<String, Object> json = view.asMap(shown);
        json.put("brokenLinks", links);
        json.put("drained", modes.drained());
        json.put("decommissioned", modes.decommissioned());
        TerminalOutput.standard().line(Json.write(json));
      } else {
        print(
            view,
            shown,
            BrokerDisks.read(admin, live, DISKS_MS),
            modes,
            links,
            TerminalOutput.standard());
      }
      return view.withoutLeader().isEmpty() && view.controller().isPresent() ? 0 : 1;
    } finally {
      // Abort requests to unresponsive brokers. Otherwise close() would wait for them.
      admin.close(Duration.ZERO);
    }
  }

  private void print(
      ClusterView view,
      Set<String> shown,
      BrokerDisks disks,
      BrokerModes modes,
      List<BrokenLink> links,
      TerminalOutput terminalOutput) {
    terminalOutput.line(
        terminalOutput.style(Style.BOLD, "cluster " + view.clusterId())
            + "  controller "
            + view.controller().map(String::valueOf).orElse("none")
            + "  connected to "
            + cluster.settings().bootstrap()
            + cluster.selection().profile().map(name -> " (profile " + name + ")").orElse(""));
    terminalOutput.blank();
    terminalOutput.table(
        List.of("BROKER", "ADDRESS", "RACK", "LEADERS", "REPLICAS", "STATE"),
        brokerRows(view, disks, modes));
    long hidden = view.topics().stream().filter(p -> !shown.contains(p.topic())).count();
    if (hidden > 0) {
      terminalOutput.line(
          terminalOutput.style(
              Style.DIM,
              "the counts include "
                  + Plural.count(hidden, "partition")
                  + " of internal topics, which --internal lists"));
    }
    terminalOutput.blank();
    if (shown.isEmpty()) {
      terminalOutput.line("no topics; create one with " + DURE + " topic create NAME");
    } else {
      List<List<Cell>> rows =
          topicRows(
              view,
              shown.size() > MAX_TOPICS_SHOWN
                  ? withProblems(view, shown).limit(MAX_TOPICS_SHOWN).collect(Collectors.toSet())
                  : shown);
      if (!rows.isEmpty()) {
        terminalOutput.table(
            List.of("TOPIC", "PARTITIONS", "REPLICAS", "UNDER-REPLICATED", "OFFLINE"), rows);
      }
      if (rows.size() < shown.size()) {
        terminalOutput.line(
            "%d topics, %d with problems; %s topic list shows all topics"
                .formatted(shown.size(), withProblems(view, shown).count(), DURE));
      }
    }
    printProblems(view, terminalOutput);
    for (BrokenLink link : links) {
      terminalOutput.line(
          "  "
              + terminalOutput.style(Style.BAD, describe(link))
              + "; "
              + DURE
              + " doctor has details");
    }
  }

  /** Returns the topics with problems, starting with those that have an offline partition. */
  private static Stream<String> withProblems(ClusterView view, Set<String> shown) {
    return Stream.concat(
            view.withoutLeader().stream(),
            view.topics().stream().filter(ClusterView.Partition::isUnderReplicated))
        .map(ClusterView.Partition::topic)
        .filter(shown::contains)
        .distinct();
  }

  private static String describe(BrokenLink link) {
    long seconds = link.silentMs() / 1_000;
    return link.bothWays()
        ? "brokers %d and %d have been unable to reach each other for %d s"
            .formatted(link.from(), link.to(), seconds)
        : "broker %d has been unable to reach broker %d for %d s"
            .formatted(link.from(), link.to(), seconds);
  }

  private static List<List<Cell>> brokerRows(
      ClusterView view, BrokerDisks disks, BrokerModes modes) {
    var rows = new ArrayList<List<Cell>>();
    for (ClusterView.Broker broker : view.brokers()) {
      boolean isController = view.controller().filter(id -> id == broker.id()).isPresent();
      boolean leads = view.leaderCount(broker.id()) > 0;
      rows.add(
          List.of(
              new Cell(String.valueOf(broker.id()), Style.NAME),
              Cell.of(broker.address()),
              Cell.of(broker.rack().orElse("-")),
              Cell.of(view.leaderCount(broker.id())),
              Cell.of(view.replicaCount(broker.id())),
              state(
                  broker,
                  isController,
                  modes.of(broker.id()).map(it -> BrokerModes.shown(it, leads)),
                  disks.problem(broker.id()))));
    }
    return rows;
  }

  private static Cell state(
      ClusterView.Broker broker,
      boolean isController,
      Optional<String> mode,
      Optional<String> trouble) {
    if (!broker.live()) {
      return new Cell("offline", Style.BAD);
    }
    String live = mode.orElse("live") + (isController ? ", controller" : "");
    return trouble
        .map(what -> new Cell(live + ", " + what, Style.BAD))
        .orElseGet(() -> new Cell(live, mode.isPresent() ? Style.WARN : Style.GOOD));
  }

  private static List<List<Cell>> topicRows(ClusterView view, Set<String> shown) {
    var rows = new ArrayList<List<Cell>>();
    for (Map.Entry<String, List<ClusterView.Partition>> topic : view.byTopic().entrySet()) {
      if (!shown.contains(topic.getKey())) {
        continue;
      }
      List<ClusterView.Partition> partitions = topic.getValue();
      long behind = partitions.stream().filter(ClusterView.Partition::isUnderReplicated).count();
      long leaderless = partitions.stream().filter(p -> p.leader().isEmpty()).count();
      rows.add(
          List.of(
              new Cell(topic.getKey(), Style.NAME),
              Cell.of(partitions.size()),
              Cell.of(partitions.getFirst().replicas().size()),
              new Cell(String.valueOf(behind), behind == 0 ? Style.PLAIN : Style.WARN),
              new Cell(String.valueOf(leaderless), leaderless == 0 ? Style.PLAIN : Style.BAD)));
    }
    return rows;
  }

  private void printProblems(ClusterView view, TerminalOutput terminalOutput) {
    List<ClusterView.Broker> offline =
        view.brokers().stream().filter(each -> !each.live()).toList();
    Set<Integer> offlineIds =
        offline.stream().map(ClusterView.Broker::id).collect(Collectors.toSet());
    List<ClusterView.Partition> troubled =
        view.topics().stream()
            .filter(p ->
                !offlineIds.containsAll(p.outOfSync()) || p.leader().isEmpty() || p.isReassigning())
            .toList();
    terminalOutput.blank();
    if (!cluster.connection().unresponsive().isEmpty()) {
      terminalOutput.line(
          "  " + terminalOutput.style(Style.BAD, cluster.connection().unresponsive().summary()));
    }
    if (view.controller().isEmpty()) {
      terminalOutput.line(
          "  "
              + terminalOutput.style(Style.BAD, "no controller")
              + ": writes and elections need a majority of the brokers; "
              + DURE
              + " doctor has details");
    } else if (troubled.isEmpty() && offline.isEmpty()) {
      if (!view.topics().isEmpty()) {
        terminalOutput.line(
            terminalOutput.style(
                Style.GOOD, "all partitions have a leader and all replicas are in sync"));
      }
      return;
    }
    for (ClusterView.Broker broker : offline) {
      long copies = view.replicaCount(broker.id());
      terminalOutput.line(
          "  "
              + terminalOutput.style(Style.BAD, "broker " + broker.id() + " is offline")
              + (copies == 0 ? "" : "; " + Plural.count(copies, "replica") + " unavailable"));
    }
    for (ClusterView.Partition p :
        troubled.subList(0, Math.min(MAX_PROBLEMS_SHOWN, troubled.size()))) {
      String state =
          p.leader().isEmpty()
              ? terminalOutput.style(Style.BAD, "no leader")
              : p.isReassigning()
                  ? "reassigning: " + p.moving()
                  : terminalOutput.style(
                      Style.WARN, "out of sync: " + Plural.list("broker", p.outOfSync()));
      terminalOutput.line("  " + p.topic() + "-" + p.index() + "  " + state);
    }
    if (troubled.size() > MAX_PROBLEMS_SHOWN) {
      terminalOutput.line("  and " + (troubled.size() - MAX_PROBLEMS_SHOWN) + " more");
    }
  }
}

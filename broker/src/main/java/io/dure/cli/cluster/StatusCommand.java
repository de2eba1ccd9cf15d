package io.dure.cli.cluster;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.Json;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import io.dure.doctor.BrokenLink;
import io.dure.rpc.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure status}: shows the cluster at a glance. The exit status is 1 if a partition has no
 * leader.
 */
@Command(name = "status", mixinStandardHelpOptions = true, description = "The cluster at a glance.")
public final class StatusCommand implements Callable<Integer> {
  private static final int TROUBLES_SHOWN = 20;

  /** How long to wait for the state of the disks; brokers that take longer are left out. */
  private static final long DISKS_MS = 2_000;

  /**
   * How long to wait for the state of the links. A node that is asked through the controller takes
   * longest.
   */
  private static final int LINKS_MS = 3_000;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(names = "--internal", description = "Show internal topics too.")
  boolean internal;

  @Override
  public Integer call() throws Exception {
    Admin admin = cluster.admin();
    try {
      // Problems of internal topics count even if these topics are not shown.
      ClusterView view = ClusterView.read(admin, true).without(cluster.silent().ids());
      Set<String> shown =
          internal ? view.byTopic().keySet() : Set.copyOf(admin.listTopics().names().get());
      List<Integer> live =
          view.brokers().stream()
              .filter(ClusterView.Broker::live)
              .map(ClusterView.Broker::id)
              .toList();
      List<BrokenLink> links =
          BrokenLink.among(
              live,
              NodeReports.each(
                  new NodeReports(cluster.dureAdmin(), LINKS_MS).statuses(live),
                  NodeStatus::unheard));
      if (cluster.json()) {
        Map<String, Object> json = view.asMap(shown);
        json.put("brokenLinks", links.stream().map(StatusCommand::asMap).toList());
        TerminalOutput.standard().line(Json.write(json));
      } else {
        print(
            view, shown, BrokerDisks.read(admin, live, DISKS_MS), links, TerminalOutput.standard());
      }
      return view.withoutLeader().isEmpty() && view.controller().isPresent() ? 0 : 1;
    } finally {
      // Requests to brokers that do not answer are abandoned, or close() would wait for them.
      admin.close(Duration.ZERO);
    }
  }

  private static Map<String, Object> asMap(BrokenLink link) {
    return object(
        "from", link.from(),
        "to", link.to(),
        "bothWays", link.bothWays(),
        "silentMs", link.silentMs());
  }

  private void print(
      ClusterView view,
      Set<String> shown,
      BrokerDisks disks,
      List<BrokenLink> links,
      TerminalOutput terminalOutput) {
    terminalOutput.line(
        terminalOutput.ink(Ink.BOLD, "cluster " + view.clusterId())
            + "  controller "
            + view.controller().map(String::valueOf).orElse("none")
            + "  asked at "
            + cluster.bootstrap());
    terminalOutput.blank();
    terminalOutput.table(
        List.of("BROKER", "ADDRESS", "RACK", "LEADS", "COPIES", "STATE"), brokerRows(view, disks));
    terminalOutput.blank();
    if (shown.isEmpty()) {
      terminalOutput.line("no topics yet; " + DURE + " topic create NAME makes one");
    } else {
      terminalOutput.table(
          List.of("TOPIC", "PARTITIONS", "REPLICAS", "BEHIND", "NO LEADER"),
          topicRows(view, shown));
    }
    troubles(view, terminalOutput);
    for (BrokenLink link : links) {
      terminalOutput.line(
          "  "
              + terminalOutput.ink(Ink.BAD, words(link))
              + "; "
              + DURE
              + " doctor says what to do");
    }
  }

  private static String words(BrokenLink link) {
    long seconds = link.silentMs() / 1_000;
    return link.bothWays()
        ? "brokers %d and %d do not reach each other, for %d s"
            .formatted(link.from(), link.to(), seconds)
        : "nothing that broker %d sends reaches broker %d, for %d s"
            .formatted(link.from(), link.to(), seconds);
  }

  private static List<List<Cell>> brokerRows(ClusterView view, BrokerDisks disks) {
    var rows = new ArrayList<List<Cell>>();
    for (ClusterView.Broker broker : view.brokers()) {
      boolean controls = view.controller().filter(id -> id == broker.id()).isPresent();
      rows.add(
          List.of(
              new Cell(String.valueOf(broker.id()), Ink.NAME),
              Cell.of(broker.address()),
              Cell.of(broker.rack().orElse("-")),
              Cell.of(view.leads(broker.id())),
              Cell.of(view.copies(broker.id())),
              state(broker, controls, disks.trouble(broker.id()))));
    }
    return rows;
  }

  private static Cell state(ClusterView.Broker broker, boolean controls, Optional<String> trouble) {
    if (!broker.live()) {
      return new Cell("away", Ink.BAD);
    }
    String live = controls ? "live, controller" : "live";
    return trouble
        .map(what -> new Cell(live + ", " + what, Ink.BAD))
        .orElseGet(() -> new Cell(live, Ink.GOOD));
  }

  private static List<List<Cell>> topicRows(ClusterView view, Set<String> shown) {
    var rows = new ArrayList<List<Cell>>();
    for (Map.Entry<String, List<ClusterView.Partition>> topic : view.byTopic().entrySet()) {
      if (!shown.contains(topic.getKey())) {
        continue;
      }
      List<ClusterView.Partition> partitions = topic.getValue();
      long behind = partitions.stream().filter(ClusterView.Partition::behind).count();
      long headless = partitions.stream().filter(p -> p.leader().isEmpty()).count();
      rows.add(
          List.of(
              new Cell(topic.getKey(), Ink.NAME),
              Cell.of(partitions.size()),
              Cell.of(partitions.getFirst().replicas().size()),
              new Cell(String.valueOf(behind), behind == 0 ? Ink.PLAIN : Ink.WARN),
              new Cell(String.valueOf(headless), headless == 0 ? Ink.PLAIN : Ink.BAD)));
    }
    return rows;
  }

  private static void troubles(ClusterView view, TerminalOutput terminalOutput) {
    List<ClusterView.Broker> away = view.brokers().stream().filter(each -> !each.live()).toList();
    Set<Integer> absent = away.stream().map(ClusterView.Broker::id).collect(Collectors.toSet());
    List<ClusterView.Partition> troubled =
        view.topics().stream()
            .filter(p -> !absent.containsAll(p.missing()) || p.leader().isEmpty() || p.moves())
            .toList();
    terminalOutput.blank();
    if (view.controller().isEmpty()) {
      terminalOutput.line(
          "  "
              + terminalOutput.ink(Ink.BAD, "no controller")
              + ": until most brokers run nothing is created, changed or moved, and most writes are"
              + " refused; "
              + DURE
              + " doctor says what to do");
    } else if (troubled.isEmpty() && away.isEmpty()) {
      if (!view.topics().isEmpty()) {
        terminalOutput.line(
            terminalOutput.ink(Ink.GOOD, "every partition has a leader and all its copies"));
      }
      return;
    }
    for (ClusterView.Broker broker : away) {
      long copies = view.copies(broker.id());
      terminalOutput.line(
          "  "
              + terminalOutput.ink(Ink.BAD, "broker " + broker.id() + " is away")
              + (copies == 0 ? "" : "; partitions that lack its copy: " + copies));
    }
    for (ClusterView.Partition p : troubled.subList(0, Math.min(TROUBLES_SHOWN, troubled.size()))) {
      String state =
          p.leader().isEmpty()
              ? terminalOutput.ink(Ink.BAD, "no leader")
              : p.moves()
                  ? "replicas move: " + p.moving()
                  : terminalOutput.ink(Ink.WARN, "behind: " + p.missing());
      terminalOutput.line("  " + p.topic() + "-" + p.index() + "  " + state);
    }
    if (troubled.size() > TROUBLES_SHOWN) {
      terminalOutput.line("  and " + (troubled.size() - TROUBLES_SHOWN) + " more");
    }
  }
}

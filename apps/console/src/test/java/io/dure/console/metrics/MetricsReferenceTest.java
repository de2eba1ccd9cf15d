package io.dure.console.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.GeneratedPage;
import io.dure.base.Repository;
import io.dure.console.FakeNode;
import io.dure.console.node.Events;
import io.dure.console.node.LocalNode;
import io.dure.doctor.SampleBackup;
import io.dure.http.Query;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamUsage;
import io.dure.model.BackupStatus;
import io.dure.model.BalanceOutlook;
import io.dure.model.MirrorPhase;
import io.dure.model.Traffic;
import io.dure.operations.GroupLag;
import io.dure.operations.GroupReader;
import io.dure.rpc.RegistryStatus;
import io.dure.rpc.TeamReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the reference of metrics from {@code /metrics} of a broker that has all of them. */
class MetricsReferenceTest {
  private static final String INTRODUCTION =
      """
      # Metrics

      `./dev docs` generates this page from `/metrics`. [Monitoring](../operate/monitoring.md) says which metrics to watch.
      A metric is a counter if its name ends with `_total`, and otherwise a gauge, unless it is marked as a histogram.

      The number of time series does not depend on the number of partitions. A broker reports up to 200 topics, groups, share groups, users,
      kinds of software and throttled clients, whose names are visible to every user that may read `/metrics`. Histograms have 15 buckets. The series of a team's group also have the label `team`. Unknown values are
      omitted. If an event loop is blocked, the response takes 2 s and omits its values.
      """;

  /**
   * @param names matches the start of a name after {@code dure_}. The last matching section applies
   */
  private record Section(String title, String names, String note) {}

  private static final List<Section> SECTIONS =
      List.of(
          new Section(
              "Cluster",
              "ready|controller|brokers|partitions|leaderships|metadata|peer|withdrawals|certificate",
              "Aggregate the offline partitions with the maximum, and the other partitions with the sum."),
          new Section(
              "Clients",
              "request|commit|records|append|fetched|connections|received|sent|throttled|user|software",
              "Each broker reports its own clients. The label `(other)` stands for unknown users, and for users and software beyond the limit."),
          new Section(
              "Disks",
              "degraded|disk|flush|logs|direct|replicas|repair|scrub|compaction",
              "Only the controller reports the [forecast and the lack of space for replicas](../operate/balancing.md#warnings)."),
          new Section(
              "Process",
              "memory|jvm|process|tail|tasks|log_",
              "The label `share` names a [memory budget](limits.md#memory-budgets)."),
          new Section(
              "Topics",
              "topic|deleted",
              """
              Each broker reports its own replicas; sum them across brokers. Of more than 200 topics, it reports the 100 largest, and then
              those with the most traffic since its start.\
              """),
          new Section(
              "Teams",
              "team",
              "Every [team](../secure/teams.md) has these. Sum the counters across brokers."),
          new Section(
              "Groups",
              "group|topic_lag",
              """
              The coordinator of a group reports these. A broker reports the 1,000 largest lags on topics, and omits one while a leader
              does not respond. While there are uncounted partitions, a group's lags are lower bounds.\
              """),
          new Section(
              "Queues",
              "queue",
              """
              The coordinator of a [queue](../develop/queues.md#inspect-reset-and-delete) reports these. While one of its leaders does not
              respond, it reports only the members and the delayed and archiving records.\
              """),
          new Section(
              "Mirrors",
              "mirror",
              """
              The controller reports these for each [mirror](mirror.md#status). It counts up to 100 problems, blockers, and partitions in which the
              source is ahead. It omits the lag while that of any partition is unknown, the source's reachability once all topics are writable, and a
              value of 0 for the offsets ahead if it has not read the source for a minute.\
              """),
          new Section(
              "Schema registry",
              "registry",
              "The leader of `_schemas` reports these once it has loaded the registry."),
          new Section(
              "Backup",
              "backup|restore",
              """
              The controller reports these if there is a [backup](../data/backup.md) or a restore. Until it has completed a check, it omits the
              results, except for damage that is already known.\
              """),
          new Section(
              "Tiered storage",
              "tiered",
              "If a topic is [tiered](../data/tiered-storage.md), each broker reports these for the tiered partitions that it leads."));

  private static final Pattern FAMILY =
      Pattern.compile("(?m)^# HELP (\\w+) (.*)\\n# TYPE \\w+ (\\w+)\\n(.*)");
  private static final Pattern LABEL = Pattern.compile("[{,](?!le=)(\\w+)=");

  @Test
  void pageHasEveryMetric() throws IOException {
    List<MatchResult> families = FAMILY.matcher(scrape()).results().toList();
    assertThat(families)
        .map(it -> it.group(1).replaceFirst("_total$", ""))
        .as("the metrics of the sample broker; extend scrape() to produce a missing one")
        .containsExactlyInAnyOrderElementsOf(namesInSources());

    var page = new StringBuilder(INTRODUCTION);
    for (Section section : SECTIONS) {
      page.append("\n## %s\n\n%s\n\n".formatted(section.title(), section.note()));
      page.append("| Metric | Description |\n|---|---|\n");
      families.stream()
          .filter(it -> sectionOf(it.group(1)).equals(section))
          .forEach(it -> page.append(row(it)));
    }
    GeneratedPage.check("docs/reference/metrics.md", page.toString());
  }

  @Test
  void dashboardAndAlertRulesUseExistingMetrics() throws Exception {
    String page = scrape();

    for (String file : List.of("grafana.json", "alerts.yml")) {
      List<String> asked =
          Pattern.compile("dure_\\w+")
              .matcher(Files.readString(Repository.file("docs/monitoring/" + file)))
              .results()
              .map(MatchResult::group)
              .distinct()
              .toList();
      assertThat(asked).hasSizeGreaterThan(8);
      assertThat(asked)
          .allSatisfy(name -> assertThat(page).containsPattern("(?m)^" + name + "(_bucket)?[ {]"));
    }
  }

  private static Section sectionOf(String name) {
    return SECTIONS.reversed().stream()
        .filter(it -> name.matches("dure_(" + it.names() + ").*"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no section has " + name));
  }

  private static String row(MatchResult family) {
    var labels = new StringJoiner(",", "{", "}").setEmptyValue("");
    LABEL.matcher(family.group(4)).results().forEach(it -> labels.add(it.group(1)));
    String name = family.group(1);
    String type = family.group(3);
    assertThat(type).as(name).isIn(name.endsWith("_total") ? "counter" : "gauge", "histogram");
    return "| `%s%s`%s | %s |\n"
        .formatted(name, labels, type.equals("histogram") ? " (histogram)" : "", family.group(2));
  }

  private static Set<String> namesInSources() throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path file : Repository.filesBelow("apps/console/src/main/java/io/dure/console/metrics")) {
      Pattern.compile("\"(dure_\\w+)\"")
          .matcher(Files.readString(file))
          .results()
          .forEach(it -> names.add(it.group(1)));
    }
    return names;
  }

  private static String scrape() throws IOException {
    var node = new FakeNode();
    node.brokers(3);
    node.topic("orders", 6, 3);
    var queue = new GroupReader.Group("workers", "share", "Empty", "share", node.self());
    node.groups = List.of(node.groups.getFirst(), queue);
    node.mirror("orders", MirrorPhase.FOLLOWING);
    node.replicas = List.of(new LocalNode.LocalReplica(FakeNode.partition("orders", 0), 300, 0));
    node.traffic = Map.of(FakeNode.topicId("orders"), new Traffic(1, 1, 1));
    node.certificateEndsMs = Optional.of(0L);
    node.registry = Optional.of(new RegistryStatus(1, 1, 0, Optional.empty()));
    var filling =
        new BalanceOutlook.Broker(
            Optional.empty(),
            Optional.empty(),
            Optional.of(60_000L),
            Optional.empty(),
            Optional.empty());
    node.outlook = new BalanceOutlook(Map.of(1, filling), List.of(), 0, Optional.empty());
    node.backup =
        new SampleBackup()
            .withPoint(1_000)
            .restoring(BackupStatus.Phase.RUNNING, Optional.empty())
            .reported();
    node.apply(
        new MetadataRecord.TopicConfigured(
            FakeNode.topicId("orders"), "remote.storage.enable", Optional.of("true")));
    var limits =
        new Team.Limits(Optional.of(9L), Optional.of(9), Optional.empty(), Optional.empty());
    var team = new Team("web", "web.", List.of(), limits);
    node.apply(new MetadataRecord.TeamChanged(team));
    node.teams =
        List.of(
            new TeamReport(
                team,
                List.of(),
                List.of(),
                1,
                Optional.of(TeamUsage.NONE),
                true,
                List.of(),
                List.of(),
                List.of(),
                List.of()));
    var page = new MetricsPage(node, new Events(node::wallMs), new GroupLag(node, node.admin));
    return new String(
        page.handle(Query.of("GET", "/metrics", "", "")).body(), StandardCharsets.UTF_8);
  }
}

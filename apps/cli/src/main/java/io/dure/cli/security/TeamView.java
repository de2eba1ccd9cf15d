package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclText;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.GroupExplanation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.doctor.Finding;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.TeamCheck;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamUsage;
import io.dure.metadata.team.TopicRule;
import io.dure.rpc.TeamReport;
import io.dure.text.Bytes;
import io.dure.text.Json;
import io.dure.text.Units;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code dure team} that show teams. */
final class TeamView {
  private static final String UNKNOWN = "?";

  private TeamView() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the teams with their usage. A member sees its own team.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      List<TeamReport> teams = TeamCommand.client(cluster).list();
      if (cluster.json() || teams.isEmpty()) {
        cluster
            .format()
            .print(
                object("teams", teams.stream().map(TeamView::json).toList()),
                "no teams that you may see; create one with " + DURE + " team create TEAM");
      } else {
        usage(teams);
      }
      return 0;
    }
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Show a team's limits, rules, members, topics and problems.")
  static final class Show implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "TEAM", description = "Team name.")
    String name = "";

    @Override
    public Integer call() throws Exception {
      TeamReport report = TeamCommand.find(TeamCommand.client(cluster), name);
      TerminalOutput output = TerminalOutput.standard();
      if (cluster.json()) {
        output.line(Json.write(json(report)));
        return 0;
      }
      usage(List.of(report));
      paragraph(definition(report.team()));
      table(
          List.of("MEMBER", "ROLE", "OWN QUOTAS"),
          report.members().stream()
              .map(it -> row(AclText.user(it.principal()), role(report, it), quotas(report, it))));
      table(
          List.of("TOPIC", "PARTITIONS", "STORED"),
          report.topics().stream()
              .map(it ->
                  row(
                      it.name() + (it.isDeleted() ? " (deleted)" : ""),
                      it.partitions(),
                      it.storedBytes().map(Bytes::text).orElse(UNKNOWN))));
      paragraph(report.shares().stream().map(it -> "shared: " + AclText.describe(it)).toList());
      paragraph(
          GroupExplanation.quotas(cluster).stream()
              .filter(report::isDelayedBy)
              .map(GroupExplanation::line)
              .toList());
      paragraph(findings(report));
      return 0;
    }
  }

  private static String role(TeamReport report, TeamMember member) {
    return member.role().text()
        + (report.incompleteMembers().contains(member.principal())
            ? " (ACLs missing; repeat team add)"
            : "");
  }

  private static void paragraph(List<String> lines) {
    if (!lines.isEmpty()) {
      TerminalOutput.standard().blank();
      lines.forEach(TerminalOutput.standard()::line);
    }
  }

  private static void table(List<String> headings, Stream<List<Cell>> rows) {
    List<List<Cell>> all = rows.toList();
    if (!all.isEmpty()) {
      TerminalOutput.standard().blank();
      TerminalOutput.standard().table(headings, all);
    }
  }

  private static List<Cell> row(String name, Object... others) {
    return Stream.concat(Stream.of(new Cell(name, Style.NAME)), Stream.of(others).map(Cell::of))
        .toList();
  }

  private static void usage(List<TeamReport> teams) {
    TerminalOutput.standard()
        .table(
            List.of("TEAM", "PREFIX", "MEMBERS", "PARTITIONS", "STORED", "IN/S", "OUT/S"),
            teams.stream().map(TeamView::usageRow).toList());
  }

  private static List<Cell> usageRow(TeamReport report) {
    Team.Limits limits = report.team().limits();
    Optional<TeamUsage> usage = report.usage();
    String bound = report.isUsageComplete() ? "" : "at least ";
    return row(
        report.team().name(),
        report.team().prefix(),
        report.members().size(),
        report.partitions() + limits.partitions().map(it -> " of " + it).orElse(""),
        usage.map(it -> bound + Bytes.text(it.storedBytes())).orElse(UNKNOWN)
            + limits.storageBytes().map(it -> " of " + Bytes.text(it)).orElse(""),
        usage.map(it -> Bytes.text(it.bytesInPerSecond())).orElse(UNKNOWN),
        usage.map(it -> Bytes.text(it.bytesOutPerSecond())).orElse(UNKNOWN));
  }

  private static String quotas(TeamReport report, TeamMember member) {
    List<String> own =
        report.quotas().stream()
            .filter(it -> member.principal().equals(AclSyntax.USER_TYPE + it.user()))
            .map(it ->
                it.key()
                    + "="
                    + Units.format(
                        it.key(),
                        BigDecimal.valueOf(it.value()).stripTrailingZeros().toPlainString())
                    + it.clientId().map(id -> " for client ID " + id).orElse(""))
            .toList();
    return own.isEmpty() ? "-" : String.join(", ", own);
  }

  static List<String> definition(Team team) {
    Team.Limits limits = team.limits();
    List<String> lines = new ArrayList<>();
    lines.add("topics: " + String.join("*, ", team.topicPrefixes()) + "*");
    limits
        .storageBytes()
        .ifPresent(it -> lines.add("limit: " + Bytes.text(it) + " for all replicas"));
    limits.partitions().ifPresent(it -> lines.add("limit: " + Plural.count(it, "partition")));
    limits
        .produceRate()
        .ifPresent(it -> lines.add("limit: produce " + Bytes.text(it) + " per second and broker"));
    limits
        .consumeRate()
        .ifPresent(it -> lines.add("limit: consume " + Bytes.text(it) + " per second and broker"));
    team.rules().forEach(it -> lines.add("rule: " + it.text()));
    return lines;
  }

  /** Returns the team's findings with their remedies, except those with the omitted codes. */
  static List<String> findings(TeamReport report, Finding.Code... omitted) {
    FindingTexts texts = FindingTexts.ENGLISH;
    return TeamCheck.of(report, _ -> true).stream()
        .filter(it -> !List.of(omitted).contains(it.code()))
        .flatMap(it ->
            Stream.of(
                texts.urgency(it.severity()).strip() + ": " + texts.description(it),
                "  " + texts.remedy(it)))
        .toList();
  }

  static Map<String, Object> json(TeamReport report) {
    Team team = report.team();
    return object(
        "name", team.name(),
        "prefix", team.prefix(),
        "limits", team.limits(),
        "rules", team.rules().stream().map(TopicRule::text).toList(),
        "members",
            report.members().stream()
                .map(it ->
                    object(
                        "principal",
                        it.principal(),
                        "role",
                        it.role().text(),
                        "complete",
                        !report.incompleteMembers().contains(it.principal())))
                .toList(),
        "quotas", report.quotas(),
        "shares", AclView.of(report.shares()).json(),
        "partitions", report.partitions(),
        "usage", report.usage().map(it -> json(it, report.isUsageComplete())),
        "topics", report.topics().stream().map(TeamView::json).toList(),
        "violations", report.violations(),
        "findings", TeamCheck.of(report, _ -> true).stream().map(it -> it.code().name()).toList());
  }

  private static Object json(TeamUsage usage, boolean isComplete) {
    return object(
        "complete", isComplete,
        "storedBytes", usage.storedBytes(),
        "deletedBytes", usage.deletedBytes(),
        "bytesInPerSecond", usage.bytesInPerSecond(),
        "bytesOutPerSecond", usage.bytesOutPerSecond());
  }

  private static Object json(TeamReport.Topic topic) {
    return object(
        "name",
        topic.name(),
        "partitions",
        topic.partitions(),
        "deleted",
        topic.isDeleted(),
        "storedBytes",
        topic.storedBytes());
  }
}

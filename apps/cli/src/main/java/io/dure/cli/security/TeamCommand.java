package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.TeamClient;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.doctor.Finding;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TopicRule;
import io.dure.rpc.TeamReport;
import io.dure.security.Acl;
import io.dure.text.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure team}: manages teams, their members and their shared topics. */
@Command(
    name = "team",
    mixinStandardHelpOptions = true,
    description = "Give a team a prefix with roles, rules for topics, and limits.",
    subcommands = {
      TeamCommand.Create.class,
      TeamCommand.Alter.class,
      TeamView.ListAll.class,
      TeamView.Show.class,
      TeamCommand.Delete.class,
      TeamAccessCommand.Add.class,
      TeamAccessCommand.Remove.class,
      TeamAccessCommand.Share.class,
      TeamAccessCommand.Unshare.class
    },
    synopsisSubcommandLabel = "COMMAND")
public final class TeamCommand {
  private TeamCommand() {}

  static TeamClient client(ClusterOptions cluster) {
    return new TeamClient(cluster.connection().dureAdmin()::call);
  }

  static TeamReport find(TeamClient client, String name) throws Exception {
    return client
        .describe(name)
        .orElseThrow(() ->
            new CommandException(
                "no such team: %s; %s team list shows the teams that you may see"
                    .formatted(name, DURE)));
  }

  /** Applies a parser that throws {@link IllegalArgumentException} with a message for the user. */
  static <T> T parse(String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
  }

  /** Describes the effect of a lower storage limit that the team has reached, or may have. */
  public static Optional<String> storageLoss(TeamReport report, Team wanted) {
    long limit = wanted.limits().storageBytes().orElse(Long.MAX_VALUE);
    if (limit >= report.team().limits().storageBytes().orElse(Long.MAX_VALUE)) {
      return Optional.empty();
    }
    Optional<Long> stored = report.usage().map(it -> it.storedBytes());
    if (stored.orElse(0L) >= limit) {
      boolean isFull = report.usage().orElseThrow().liveBytes() >= limit;
      return Optional.of(
          "the team stores %s, so %s"
              .formatted(
                  Bytes.text(stored.orElse(0L)),
                  isFull ? "its writes will be rejected" : "deleted topics will be erased"));
    }
    return report.partitions() > 0 && (stored.isEmpty() || !report.isUsageComplete())
        ? Optional.of("the team's writes may be rejected, because its size is unknown")
        : Optional.empty();
  }

  /** Sends a definition, and prints it with the rules that existing topics break. */
  private static int define(
      ClusterOptions cluster, TeamClient client, Optional<Team> before, Team team)
      throws Exception {
    boolean hasChanged = client.change(new TeamChange.Define(before, team));
    if (!hasChanged && before.isEmpty()) {
      throw new CommandException("Team '%s' already exists.".formatted(team.name()));
    }
    TeamReport report = find(client, team.name());
    List<String> lines = new ArrayList<>();
    lines.add(
        (before.isEmpty() ? "created team " : hasChanged ? "changed team " : "no change to team ")
            + team.name());
    lines.addAll(TeamView.definition(team));
    lines.addAll(TeamView.findings(report, Finding.Code.TEAM_STORAGE_UNKNOWN));
    cluster
        .format()
        .print(
            object("team", TeamView.json(report), "changed", hasChanged), String.join("\n", lines));
    return 0;
  }

  @Command(name = "create", mixinStandardHelpOptions = true, description = "Create a team.")
  static final class Create implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "TEAM", description = "Team name.")
    String name = "";

    @Option(
        names = "--prefix",
        paramLabel = "PREFIX",
        description =
            "Prefix of the team's topics, groups and transactional IDs. Default: the name and a dot.")
    Optional<String> prefix = Optional.empty();

    @Mixin TeamOptions options = new TeamOptions();

    @Override
    public Integer call() throws Exception {
      var empty =
          new Team(name, prefix.orElse(Team.defaultPrefix(name)), List.of(), Team.Limits.NONE);
      Team team = options.applyTo(empty);
      return define(cluster, client(cluster), Optional.empty(), team);
    }
  }

  @Command(
      name = "alter",
      mixinStandardHelpOptions = true,
      description = "Change a team's limits and rules.")
  static final class Alter implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "TEAM", description = "Team name.")
    String name = "";

    @Mixin TeamOptions options = new TeamOptions();

    @Option(
        names = "--drop-rule",
        paramLabel = "KEY",
        description = "Remove the rules for a key, such as replicas. Repeatable.")
    List<String> dropped = List.of();

    @Mixin Consequences consequences = new Consequences();

    @Override
    public Integer call() throws Exception {
      TeamClient client = client(cluster);
      TeamReport report = find(client, name);
      Team before = report.team();
      List<TopicRule> rules = new ArrayList<>(before.rules());
      for (String key : dropped) {
        if (!rules.removeIf(it -> it.key().equalsIgnoreCase(key) || it.text().equals(key))) {
          throw new CommandException("team %s has no rule for %s".formatted(name, key));
        }
      }
      Team team = options.applyTo(new Team(name, before.prefix(), rules, before.limits()));
      return consequences.confirm(cluster, storageLoss(report, team).stream().toList())
          ? define(cluster, client, Optional.of(before), team)
          : 0;
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Delete a team and the ACLs of its roles. Its topics and users remain.")
  static final class Delete implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "TEAM", description = "Team name.")
    String name = "";

    @Option(
        names = {"-y", "--yes"},
        description = "Do not ask for confirmation.")
    boolean isConfirmed;

    @Override
    public Integer call() throws Exception {
      TeamClient client = client(cluster);
      TeamReport report = find(client, name);
      String members = Plural.count(report.members().size(), "member");
      List<Acl> roles =
          report.members().stream()
              .flatMap(it -> it.role().acls(report.team(), it.principal()).stream())
              .toList();
      SettingWarnings.print(AccessWarnings.ofTeam(cluster, List.of(), roles));
      if (!isConfirmed && !report.members().isEmpty()) {
        Confirmation.require(
            "Delete team %s, and revoke the permissions of its %s?".formatted(name, members));
      }
      client.change(new TeamChange.Delete(name));
      cluster
          .format()
          .print(
              object("deleted", name),
              "deleted team %s and the roles of %s\nIts topics remain without limits, and so does the access of users they are shared with."
                  .formatted(name, members));
      return 0;
    }
  }
}

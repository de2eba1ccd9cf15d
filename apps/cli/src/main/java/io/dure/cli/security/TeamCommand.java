package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.TeamClient;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.Previews;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.doctor.Finding;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TopicRule;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamReport;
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
      TeamDeleteCommand.class,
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

  /** Sends a definition, and prints it with the rules that existing topics break. */
  private static int define(ClusterOptions cluster, TeamClient client, TeamChange.Define change)
      throws Exception {
    Optional<Team> before = change.expected();
    Team team = change.definition();
    boolean hasChanged = client.change(change);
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

    @Option(
        names = "--adopt",
        description =
            "Hand the topics and backups of a former team with this prefix over to the new one.")
    boolean adopts;

    @Mixin TeamOptions options = new TeamOptions();

    @Override
    public Integer call() throws Exception {
      var empty =
          new Team(name, prefix.orElse(Team.defaultPrefix(name)), List.of(), Team.Limits.NONE);
      var change = new TeamChange.Define(Optional.empty(), options.applyTo(empty), adopts);
      SettingWarnings.print(
          Consequences.warnings(
              Previews.of(cluster, List.of(new ProposedChange.AlterTeam(change))), false));
      return define(cluster, client(cluster), change);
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
      var change = new TeamChange.Define(Optional.of(before), team);
      return consequences.review(cluster, List.of(new ProposedChange.AlterTeam(change)))
          ? define(cluster, client, change)
          : 0;
    }
  }
}

package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclText;
import io.dure.admin.TeamClient;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.terminal.CommandException;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamRole;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamReport;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code dure team} that change what one user may do in a team. */
abstract class TeamAccessCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "TEAM", description = "Team name.")
  String team = "";

  @Parameters(
      index = "1",
      paramLabel = "USER",
      description = "User name, or the principal of a certificate or token, such as CN=app.")
  String user = "";

  @Mixin Consequences consequences = new Consequences();

  /**
   * @param lines the description of the result
   */
  record Planned(TeamChange request, List<String> lines) {}

  abstract Planned plan(TeamReport report, String principal);

  @Override
  public Integer call() throws Exception {
    TeamClient client = TeamCommand.client(cluster);
    Planned change = plan(TeamCommand.find(client, team), AclSyntax.principal(user));
    if (!consequences.review(cluster, List.of(new ProposedChange.AlterTeam(change.request)))) {
      return 0;
    }
    if (!client.change(change.request) && change.request instanceof TeamChange.RemoveMember) {
      throw new CommandException("%s is not a member of team %s".formatted(user, team));
    }
    cluster
        .format()
        .print(
            object("team", TeamView.json(TeamCommand.find(client, team))),
            String.join("\n", change.lines));
    return 0;
  }

  /** Returns the lines that describe a role. */
  static List<String> describe(Team team, String principal, TeamRole role) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s has the role %s in team %s"
            .formatted(AclText.user(principal), role.text(), team.name()));
    role.acls(team, principal).forEach(it -> lines.add(AclText.describe(it)));
    return lines;
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Add a user to a team, or change its role.")
  static final class Add extends TeamAccessCommand {
    @Option(
        names = "--role",
        required = true,
        paramLabel = "ROLE",
        description = "owner, creator, writer, reader or analyst.")
    String role = "";

    @Override
    Planned plan(TeamReport report, String principal) {
      TeamRole parsed = TeamCommand.parse(role, TeamRole::parse);
      return new Planned(
          new TeamChange.AddMember(team, principal, parsed),
          describe(report.team(), principal, parsed));
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Remove a user from a team, with the ACLs of its role.")
  static final class Remove extends TeamAccessCommand {
    @Override
    Planned plan(TeamReport report, String principal) {
      List<String> lines =
          new ArrayList<>(List.of("removed %s from team %s".formatted(user, team)));
      return new Planned(
          new TeamChange.RemoveMember(team, principal),
          withRemaining(lines, report.shares(), principal));
    }
  }

  private static List<String> withRemaining(
      List<String> lines, List<Acl> shares, String principal) {
    shares.stream()
        .filter(it -> it.principal().equals(principal))
        .forEach(it -> lines.add(AclText.describe(it) + " (still shared)"));
    return lines;
  }

  /** A command that names topics to read and to write. */
  abstract static class OnTopics extends TeamAccessCommand {
    @Option(
        names = "--read",
        arity = "1..*",
        paramLabel = "TOPIC",
        description = "Topics to read from. 'web.orders*' matches a prefix.")
    List<String> read = List.of();

    @Option(
        names = "--write",
        arity = "1..*",
        paramLabel = "TOPIC",
        description = "Topics to write to.")
    List<String> write = List.of();

    List<Acl> acls(String principal) {
      return Stream.concat(
              acls(principal, AclOperation.READ, read), acls(principal, AclOperation.WRITE, write))
          .distinct()
          .toList();
    }

    private static Stream<Acl> acls(String principal, AclOperation operation, List<String> topics) {
      return topics.stream()
          .map(it -> AclSyntax.pattern(ResourceType.TOPIC, it))
          .map(it -> new Acl(it, principal, Acl.ANY_HOST, operation, PermissionType.ALLOW));
    }
  }

  @Command(
      name = "share",
      mixinStandardHelpOptions = true,
      description = "Let another user read or write topics of a team. Owners may do this.")
  static final class Share extends OnTopics {
    @Override
    Planned plan(TeamReport report, String principal) {
      List<Acl> acls = acls(principal);
      if (acls.isEmpty()) {
        throw new CommandException("specify the topics with --read or --write");
      }
      return new Planned(
          new TeamChange.Share(team, acls, false), acls.stream().map(AclText::describe).toList());
    }
  }

  @Command(
      name = "unshare",
      mixinStandardHelpOptions = true,
      description = "Stop sharing topics with a user; by default, all topics of the team.")
  static final class Unshare extends OnTopics {
    @Override
    Planned plan(TeamReport report, String principal) {
      List<Acl> shared =
          report.shares().stream().filter(it -> it.principal().equals(principal)).toList();
      List<Acl> acls = acls(principal).isEmpty() ? shared : acls(principal);
      if (acls.isEmpty() || !shared.containsAll(acls)) {
        throw new CommandException(
            "team %1$s has no such share for %2$s; %3$s team show %1$s lists them"
                .formatted(team, user, DURE));
      }

      List<String> lines = new ArrayList<>();
      acls.forEach(it -> lines.add("removed: " + AclText.describe(it)));
      return new Planned(
          new TeamChange.Share(team, acls, true),
          withRemaining(
              lines, shared.stream().filter(it -> !acls.contains(it)).toList(), principal));
    }
  }
}

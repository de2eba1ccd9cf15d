package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclText;
import io.dure.admin.Grant;
import io.dure.admin.TeamClient;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.terminal.CommandException;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamRole;
import io.dure.pki.ClientLogin;
import io.dure.rpc.ProposedChange;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import io.dure.security.SaslText;
import io.dure.text.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure user create}: creates a user with a password, permissions, and client files. */
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    description = "Create a user with a password, permissions, and client files.")
final class UserCreateCommand implements Callable<Integer> {
  /** The user name of unauthenticated clients. */
  private static final String ANONYMOUS = "ANONYMOUS";

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "User name. Must precede all options.")
  String name = "";

  @Mixin PermissionOptions permissions = new PermissionOptions();

  @Option(names = "--team", paramLabel = "TEAM", description = "Team to join. Requires --role.")
  Optional<String> team = Optional.empty();

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description = "Role in the team: owner, creator, writer, reader or analyst.")
  Optional<String> role = Optional.empty();

  @Mixin PasswordOptions password = new PasswordOptions();
  @Mixin ClientFileOptions fileOptions = new ClientFileOptions();
  @Mixin Consequences consequences = new Consequences();

  @Override
  public Integer call() throws Exception {
    validateName(name);
    if (team.isPresent() != role.isPresent()) {
      throw new CommandException(
          "specify both --team and --role (owner, creator, writer, reader or analyst)");
    }
    Optional<TeamRole> teamRole = role.map(it -> TeamCommand.parse(it, TeamRole::parse));
    List<Acl> requested =
        permissions.permissions().stream()
            .map(it -> it.acl(AclSyntax.USER_TYPE + name, Acl.ANY_HOST, PermissionType.ALLOW))
            .distinct()
            .toList();
    try (Admin admin = cluster.connection().majorityAdmin()) {
      SaslListener port = SaslListener.find(cluster, admin);
      var users = new ScramUsers(admin);
      if (users.find(name).isPresent()) {
        throw new CommandException(
            ("user %1$s already exists%n"
                    + DURE
                    + " acl add %1$s --read TOPIC grants more permissions; "
                    + DURE
                    + " user password %1$s sets a new password.")
                .formatted(ShellWord.quote(name)));
      }
      TeamClient teams = TeamCommand.client(cluster);
      Optional<AclView> rules =
          requested.isEmpty()
              ? AclView.find(teams.owned(List.of()), admin)
              : Optional.of(AclView.all(admin));
      ClientLogin login = port.login(cluster, name, password.password());
      List<Acl> before = rules.map(AclView::rules).orElse(List.of());
      String principal = AclSyntax.USER_TYPE + name;
      Optional<Team> joined =
          team.isEmpty()
              ? Optional.empty()
              : Optional.of(TeamCommand.find(teams, team.get()).team());
      List<ProposedChange> changes = new ArrayList<>(List.of(new ProposedChange.CreateUser(name)));
      joined.ifPresent(it ->
          changes.add(
              new ProposedChange.AlterTeam(
                  new TeamChange.AddMember(it.name(), principal, teamRole.orElseThrow()))));
      requested.forEach(it -> changes.add(new ProposedChange.AddAcl(it)));
      ClientFiles files = fileOptions.of(name);
      files.requireAbsent();
      if (!consequences.review(cluster, changes)) {
        return 0;
      }
      List<String> membership = List.of();
      try (files) {
        files.prepare(login);
        if (joined.isPresent()) {
          teams.change(
              new TeamChange.AddMember(joined.get().name(), principal, teamRole.orElseThrow()));
          membership = TeamAccessCommand.describe(joined.get(), principal, teamRole.get());
        }
        AclChangeCommand.add(admin, requested, before);
        UserPasswordCommand.set(users, login, files);
      }
      AclView all = new AclView(before).forPrincipal(principal);
      List<String> lines = new ArrayList<>();
      lines.add("created " + name);
      lines.addAll(membership);
      requested.forEach(rule -> lines.add(AclText.describe(rule)));
      all.rules().stream()
          .filter(rule -> !requested.contains(rule))
          .forEach(rule -> lines.add(AclText.describe(rule) + " (unchanged)"));
      if (rules.isEmpty()) {
        lines.add("The user has all permissions because ACLs are disabled.");
      } else if (requested.isEmpty() && team.isEmpty() && all.rules().isEmpty()) {
        lines.add(
            "The user has no ACLs yet; grant a permission with "
                + DURE
                + " acl add "
                + ShellWord.quote(name)
                + " --read TOPIC");
      }
      lines.addAll(ClientFileOptions.advice(files, login, password.isGenerated(), example()));
      cluster
          .format()
          .print(
              object(
                  "created",
                  name,
                  "team",
                  team,
                  "role",
                  teamRole.map(TeamRole::text),
                  "rights",
                  AclView.of(requested).json(),
                  "client",
                  ClientFileOptions.asMap(files, login, password.isGenerated())),
              String.join(System.lineSeparator(), lines));
      return 0;
    }
  }

  static void validateName(String name) {
    if (name.isBlank() || !SaslText.isPortable(name)) {
      throw new CommandException(
          "invalid user name '"
              + name
              + "': it must not be blank or contain characters that clients encode inconsistently");
    }
    if (name.equals("*") || name.equals(ANONYMOUS)) {
      throw new CommandException(
          name
              + " is reserved: its permissions would apply to other users; choose a different name");
    }
    if (Grant.isPrincipal(name)) {
      throw new CommandException(
          "specify the user name without a principal type: "
              + name.substring(name.indexOf(':') + 1));
    }
  }

  /** Returns an example command that the user is authorized to run. */
  private String example() {
    if (!permissions.read.isEmpty() && !permissions.groups.isEmpty()) {
      return "consume " + sample(permissions.read) + " --group " + sample(permissions.groups);
    }
    if (!permissions.read.isEmpty()) {
      return "consume " + sample(permissions.read);
    }
    return permissions.write.isEmpty() ? "topic list" : "produce " + sample(permissions.write);
  }

  private static String sample(List<String> names) {
    return names.getFirst().endsWith("*") ? "NAME" : ShellWord.quote(names.getFirst());
  }
}

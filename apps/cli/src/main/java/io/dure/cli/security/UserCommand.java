package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.OwnedTeam;
import io.dure.rpc.PasswordAdminRequest.DescribePassword;
import io.dure.text.Json;
import io.dure.text.ShellWord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure user}: creates, lists, shows and deletes users, and changes their passwords. */
@Command(
    name = "user",
    mixinStandardHelpOptions = true,
    description = "Create, list, show, and delete users, and change their passwords.",
    subcommands = {
      UserCreateCommand.class,
      UserCommand.ListAll.class,
      UserCommand.Show.class,
      UserPasswordCommand.class,
      UserRotateCommand.class,
      UserDeleteCommand.class
    },
    synopsisSubcommandLabel = "(create | list | show | password | rotate | delete)")
public final class UserCommand {
  private UserCommand() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the users whose credentials are stored in the cluster.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().admin()) {
        Map<String, List<String>> users = new ScramUsers(admin).all();
        Optional<AclView> rules = AclView.find(admin);
        TerminalOutput output = TerminalOutput.standard();
        if (cluster.json()) {
          output.line(
              Json.write(
                  users.entrySet().stream()
                      .map(user -> asMap(user.getKey(), user.getValue(), rules))
                      .toList()));
        } else if (users.isEmpty()) {
          output.line("no users; create one with " + DURE + " user create NAME --read TOPIC");
        } else {
          List<List<Cell>> rows = new ArrayList<>();
          users.forEach((name, mechanisms) ->
              rows.add(
                  List.of(
                      new Cell(name, Style.NAME),
                      Cell.of(String.join(", ", mechanisms)),
                      Cell.of(permissions(name, rules)))));
          output.table(List.of("USER", "MECHANISMS", "ACLS"), rows);
        }
        return 0;
      }
    }

    private static String permissions(String name, Optional<AclView> rules) {
      return rules
          .map(all -> String.valueOf(all.forPrincipal(AclSyntax.USER_TYPE + name).rules().size()))
          .orElse("unrestricted (ACLs are disabled)");
    }
  }

  private static Map<String, Object> asMap(
      String name, List<String> mechanisms, Optional<AclView> rules) {
    return object(
        "name", name,
        "mechanisms", mechanisms,
        "rights", rules.map(all -> all.forPrincipal(AclSyntax.USER_TYPE + name).json()));
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Show a user's authentication mechanisms and permissions.")
  static final class Show implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", description = "User name.")
    String name = "";

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().admin()) {
        Optional<List<String>> mechanisms = new ScramUsers(admin).find(name);
        Optional<OwnedTeam> owned = TeamCommand.client(cluster).owned(List.of());
        Optional<AclView> rules = AclView.find(owned, admin);
        owned.ifPresent(it ->
            TerminalOutput.standardError()
                .line("permissions outside team " + it.team().name() + " are hidden"));
        AclView own = rules.orElse(AclView.EMPTY).forPrincipal(AclSyntax.USER_TYPE + name);
        if (mechanisms.isEmpty() && own.rules().isEmpty()) {
          throw new CommandException(noSuchUser(name));
        }
        TerminalOutput output = TerminalOutput.standard();
        Optional<DescribePassword.Response> password =
            mechanisms.isPresent() ? password() : Optional.empty();
        Optional<PasswordOverlap> overlap =
            password.isPresent()
                ? PasswordOverlap.find(cluster.connection().dureAdmin(), name, password.get())
                : Optional.empty();
        Optional<Boolean> isSeparate =
            password.map(DescribePassword.Response::hasSeparateCredentials);
        if (cluster.json()) {
          var fields = new LinkedHashMap<>(asMap(name, mechanisms.orElse(List.of()), rules));
          fields.put("previousPassword", overlap.map(PasswordOverlap::asMap));
          fields.put("separateCredentials", isSeparate);
          output.line(Json.write(fields));
          return 0;
        }
        output.line(
            output.style(Style.BOLD, name)
                + mechanisms
                    .map(by -> "  authenticates with " + String.join(", ", by))
                    .orElse(
                        "  has no password in this cluster, but may authenticate by other means"));
        if (isSeparate.orElse(false)) {
          output.line(
              "these credentials were set separately, and may be two passwords; %s replaces both"
                  .formatted(cluster.command("user password " + ShellWord.quote(name))));
        }
        overlap.ifPresent(it -> it.lines().forEach(output::line));
        if (rules.isEmpty()) {
          output.line("all operations are allowed because ACLs are disabled");
          return 0;
        }
        AclView all = rules.get().applyingTo(AclSyntax.USER_TYPE + name);
        if (all.rules().isEmpty()) {
          output.line(
              "no permissions; grant one with "
                  + DURE
                  + " acl add "
                  + ShellWord.quote(name)
                  + " --read TOPIC");
        } else {
          all.print(output);
        }
        return 0;
      }
    }

    private Optional<DescribePassword.Response> password()
        throws ExecutionException, InterruptedException {
      try {
        return Optional.of(cluster.connection().dureAdmin().call(new DescribePassword(name)));
      } catch (UnsupportedVersionException _) {
        // Apache Kafka reports only the mechanisms.
        return Optional.empty();
      }
    }
  }

  static String noSuchUser(String name) {
    return "no such user: " + name + "; " + DURE + " user list shows all users";
  }
}

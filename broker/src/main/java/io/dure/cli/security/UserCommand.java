package io.dure.cli.security;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.Json;
import io.dure.base.ShellWord;
import io.dure.cli.client.AclWords;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import io.dure.security.Acl;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure user}: creates, lists, shows and deletes users, and changes their passwords. */
@Command(
    name = "user",
    mixinStandardHelpOptions = true,
    description = "Create, list, show and delete users, and change their passwords.",
    subcommands = {
      UserCreateCommand.class,
      UserCommand.ListAll.class,
      UserCommand.Show.class,
      UserPasswordCommand.class,
      UserCommand.Delete.class
    },
    synopsisSubcommandLabel = "(create | list | show | password | delete)")
public final class UserCommand {
  private UserCommand() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the users whose passwords the cluster keeps.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.admin()) {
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
          output.line("no users yet; " + DURE + " user create NAME --read TOPIC makes one");
        } else {
          List<List<Cell>> rows = new ArrayList<>();
          users.forEach((name, mechanisms) ->
              rows.add(
                  List.of(
                      new Cell(name, Ink.NAME),
                      Cell.of(String.join(", ", mechanisms)),
                      Cell.of(rights(name, rules)))));
          output.table(List.of("USER", "LOGS IN BY", "RIGHTS"), rows);
        }
        return 0;
      }
    }

    private static String rights(String name, Optional<AclView> rules) {
      return rules
          .map(all -> String.valueOf(all.naming(AclWords.USER_TYPE + name).rules().size()))
          .orElse("all: these brokers keep no access lists");
    }
  }

  private static Map<String, Object> asMap(
      String name, List<String> mechanisms, Optional<AclView> rules) {
    return object(
        "name",
        name,
        "mechanisms",
        mechanisms,
        "rights",
        rules.map(all -> all.naming(AclWords.USER_TYPE + name).asMaps()));
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Show how a user logs in, and all that it may do.")
  static final class Show implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", description = "The user.")
    String name = "";

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.admin()) {
        Optional<List<String>> mechanisms = new ScramUsers(admin).find(name);
        Optional<AclView> rules = AclView.find(admin);
        AclView own = rules.orElse(AclView.EMPTY).naming(AclWords.USER_TYPE + name);
        if (mechanisms.isEmpty() && own.rules().isEmpty()) {
          throw new CommandException(noSuchUser(name));
        }
        TerminalOutput output = TerminalOutput.standard();
        if (cluster.json()) {
          output.line(Json.write(asMap(name, mechanisms.orElse(List.of()), rules)));
          return 0;
        }
        output.line(
            output.ink(Ink.BOLD, name)
                + mechanisms
                    .map(by -> "  logs in by " + String.join(", ", by))
                    .orElse("  has no password here: it logs in otherwise, or not at all"));
        if (rules.isEmpty()) {
          output.line("may do everything, as these brokers keep no access lists");
          return 0;
        }
        AclView all = rules.get().applyingTo(AclWords.USER_TYPE + name);
        if (all.rules().isEmpty()) {
          output.line(
              "has no rights; "
                  + DURE
                  + " acl add "
                  + ShellWord.quote(name)
                  + " --read TOPIC gives one");
        } else {
          all.print(output);
        }
        return 0;
      }
    }
  }

  static String noSuchUser(String name) {
    return "no such user: " + name + "; " + DURE + " user list names them all";
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Delete users with all their rights.")
  static final class Delete implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "Users to delete.")
    List<String> names = List.of();

    @Override
    public Integer call() throws Exception {
      if (cluster.loginName().filter(names::contains).isPresent()) {
        throw new CommandException(
            "you are logged in as %s yourself%nNothing was deleted. Delete this user as another one, so that somebody can still log in."
                .formatted(cluster.loginName().get()));
      }
      try (Admin admin = cluster.majorityAdmin()) {
        var users = new ScramUsers(admin);
        AclView rules = AclView.find(admin).orElse(AclView.EMPTY);
        List<Object> deleted = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (String name : new LinkedHashSet<>(names)) {
          List<String> mechanisms = users.find(name).orElse(List.of());
          List<Acl> own = rules.naming(AclWords.USER_TYPE + name).rules();
          if (mechanisms.isEmpty() && own.isEmpty()) {
            unknown.add(name);
            continue;
          }
          // The rights last: with them, but without a password, the command can be repeated.
          users.delete(name, mechanisms);
          AclChangeCommand.remove(admin, own);
          deleted.add(object("name", name, "rights", own.size()));
          lines.add(
              "deleted %s, with %s"
                  .formatted(
                      name,
                      switch (own.size()) {
                        case 0 -> "no rights";
                        case 1 -> "1 right";
                        default -> own.size() + " rights";
                      }));
        }
        if (!deleted.isEmpty()) {
          lines.add("Programs that are connected stay so until they connect again.");
          cluster.say(object("deleted", deleted), String.join(System.lineSeparator(), lines));
        }
        if (!unknown.isEmpty()) {
          throw new CommandException(noSuchUser(String.join(", ", unknown)));
        }
        return 0;
      }
    }
  }
}

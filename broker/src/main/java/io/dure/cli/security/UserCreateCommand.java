package io.dure.cli.security;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.ShellWord;
import io.dure.cli.client.AclWords;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.SaslText;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.ClientLogin;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code dure user create}: a user with a password, rights, and files by which programs connect as
 * that user.
 */
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    customSynopsis = {
      "dure user create NAME [--read TOPIC...] [--write TOPIC...] [--group GROUP...]",
      "                        [--transactional-id ID...] [--admin] [OPTION...]"
    },
    description = "Create a user with a password, rights and client files.",
    footer = {
      "",
      "For example: ${sys:dure.command:-./dure} user create billing --read orders --group billing"
    })
final class UserCreateCommand implements Callable<Integer> {
  /** Who has not logged in has this name. */
  private static final String ANONYMOUS = "ANONYMOUS";

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "The user's name, before all options.")
  String name = "";

  @Mixin RightsOptions rights = new RightsOptions();
  @Mixin PasswordOptions password = new PasswordOptions();
  @Mixin ClientFileOptions fileOptions = new ClientFileOptions();

  @Override
  public Integer call() throws Exception {
    requireFit(name);
    List<Acl> asked =
        rights.rights().stream()
            .map(right ->
                new Acl(
                    right.resource(),
                    AclWords.USER_TYPE + name,
                    Acl.ANY_HOST,
                    right.operation(),
                    PermissionType.ALLOW))
            .distinct()
            .toList();
    try (Admin admin = cluster.majorityAdmin()) {
      LoginPort port = LoginPort.find(cluster, admin);
      var users = new ScramUsers(admin);
      if (users.find(name).isPresent()) {
        throw new CommandException(
            ("user %1$s is there already%n"
                    + DURE
                    + " acl add %1$s --read TOPIC gives it more rights; "
                    + DURE
                    + " user password %1$s sets a new password.")
                .formatted(ShellWord.quote(name)));
      }
      Optional<AclView> rules =
          asked.isEmpty() ? AclView.find(admin) : Optional.of(AclView.all(admin));
      ClientLogin login = port.login(cluster, name, password.password());
      List<Acl> before = rules.map(AclView::rules).orElse(List.of());
      List<Acl> added;
      ClientFiles files = fileOptions.of(name);
      try (files) {
        files.requireAbsent();
        files.prepare(login);
        added = AclChangeCommand.add(admin, asked, before);
        UserPasswordCommand.set(users, login, files);
      }
      AclView all = new AclView(before).naming(AclWords.USER_TYPE + name);
      List<String> lines = new ArrayList<>();
      lines.add("created " + name);
      asked.forEach(rule -> lines.add(AclWords.sentence(rule)));
      all.rules().stream()
          .filter(rule -> !asked.contains(rule))
          .forEach(rule -> lines.add(AclWords.sentence(rule) + " (as before)"));
      if (rules.isEmpty()) {
        lines.add("It may do everything, as these brokers keep no access lists.");
      } else if (asked.isEmpty() && all.rules().isEmpty()) {
        lines.add(
            "It has no rights of its own yet; "
                + DURE
                + " acl add "
                + ShellWord.quote(name)
                + " --read TOPIC gives one.");
      } else {
        lines.addAll(AclChangeCommand.surprises(admin, before, added));
      }
      lines.addAll(ClientFileOptions.advice(files, login, password.isMade(), example()));
      cluster.say(
          object(
              "created",
              name,
              "rights",
              AclView.of(asked).asMaps(),
              "client",
              ClientFileOptions.asMap(files, login, password.isMade())),
          String.join(System.lineSeparator(), lines));
      return 0;
    }
  }

  private static void requireFit(String name) {
    if (name.isBlank() || !SaslText.isPortable(name)) {
      throw new CommandException(
          "a user's name has letters that all clients encode alike; not '" + name + "'");
    }
    if (name.equals("*") || name.equals(ANONYMOUS)) {
      throw new CommandException(
          name
              + " stands for other users, who would get the rights of this one; take another name");
    }
    if (AclWords.hasType(name)) {
      throw new CommandException(
          "give the name alone, without its type: " + name.substring(name.indexOf(':') + 1));
    }
  }

  /** Returns a command that this user may use. */
  private String example() {
    if (!rights.read.isEmpty() && !rights.groups.isEmpty()) {
      return "consume " + sample(rights.read) + " --group " + sample(rights.groups);
    }
    if (!rights.read.isEmpty()) {
      return "consume " + sample(rights.read);
    }
    return rights.write.isEmpty() ? "topic list" : "produce " + sample(rights.write);
  }

  private static String sample(List<String> names) {
    return names.getFirst().endsWith("*") ? "NAME" : ShellWord.quote(names.getFirst());
  }
}

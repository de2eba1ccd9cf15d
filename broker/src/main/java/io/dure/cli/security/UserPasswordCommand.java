package io.dure.cli.security;

import static io.dure.base.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.ClientLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.RetriableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure user password}: sets a new password, and writes the client files anew. */
@Command(
    name = "password",
    mixinStandardHelpOptions = true,
    description = "Set a new password for a user, and write its client files anew.")
final class UserPasswordCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "The user.")
  String name = "";

  @Mixin PasswordOptions password = new PasswordOptions();
  @Mixin ClientFileOptions fileOptions = new ClientFileOptions();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "For the user admin of a secure cluster: the data folder of a node on this machine,"
              + " instead of a connection. So a forgotten password is replaced.")
  Optional<Path> data = Optional.empty();

  @Override
  public Integer call() throws Exception {
    Optional<LocalAdminPassword> local = LocalAdminPassword.of(name, data, cluster);
    if (local.isPresent()) {
      local.get().change(password.password(), cluster);
      return 0;
    }
    try (Admin admin = cluster.majorityAdmin()) {
      LoginPort port = LoginPort.find(cluster, admin);
      var users = new ScramUsers(admin);
      if (users.find(name).isEmpty()) {
        throw new CommandException(UserCommand.noSuchUser(name));
      }
      ClientLogin login = port.login(cluster, name, password.password());
      Optional<Path> own = cluster.clientFile().filter(_ -> isOwn());
      // The file that commands find by themselves has to have the new password.
      Path usual =
          own.filter(_ -> cluster.commandConfig.isEmpty())
              .flatMap(file -> Optional.ofNullable(file.getParent()))
              .orElse(Path.of(""));
      ClientFiles files = fileOptions.of(name, usual);
      try (files) {
        files.prepare(login);
        set(users, login, files);
      }
      List<String> lines = new ArrayList<>();
      lines.add("%s has a new password. Programs that are connected stay so.".formatted(name));
      lines.addAll(ClientFileOptions.advice(files, login, password.isMade(), "topic list"));
      own.filter(file -> !files.isOne(file))
          .ifPresent(file -> lines.add("Your own %s has the old password.".formatted(file)));
      cluster.say(
          object(
              "changed", name, "client", ClientFileOptions.asMap(files, login, password.isMade())),
          String.join(System.lineSeparator(), lines));
      return 0;
    }
  }

  /** Whether the command is logged in as the user. */
  private boolean isOwn() {
    return cluster.loginName().filter(name::equals).isPresent();
  }

  /** Sets the password, and then publishes the files that have it. */
  static void set(ScramUsers users, ClientLogin login, ClientFiles files)
      throws ExecutionException, InterruptedException, IOException {
    try {
      users.setPassword(login.user(), login.password());
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof RetriableException) {
        String where = files.keepPrepared().map(file -> "If so, " + file + " has it. ").orElse("");
        throw new CommandException(
            "it is not known whether %s has the new password: %s%n%sRepeat the command to be sure."
                .formatted(login.user(), failure.getCause().getMessage(), where));
      }
      throw failure;
    }
    files.publish();
  }
}

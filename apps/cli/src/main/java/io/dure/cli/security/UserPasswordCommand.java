package io.dure.cli.security;

import static io.dure.text.Json.object;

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

/** {@code dure user password}: sets a new password and rewrites the client files. */
@Command(
    name = "password",
    mixinStandardHelpOptions = true,
    description = "Set a new password for a user and rewrite the user's client files.")
final class UserPasswordCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "User name.")
  String name = "";

  @Mixin PasswordOptions password = new PasswordOptions();
  @Mixin ClientFileOptions fileOptions = new ClientFileOptions();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Reset a forgotten admin password through the data directory of a local broker"
              + " instead of connecting to the cluster. Only for the admin user of a secure"
              + " cluster.")
  Optional<Path> data = Optional.empty();

  @Override
  public Integer call() throws Exception {
    Optional<LocalAdminPassword> local = LocalAdminPassword.of(name, data, cluster);
    if (local.isPresent()) {
      local.get().change(password.password(), cluster);
      return 0;
    }
    try (Admin admin = cluster.connection().majorityAdmin()) {
      SaslListener port = SaslListener.find(cluster, admin);
      var users = new ScramUsers(admin);
      if (users.find(name).isEmpty()) {
        throw new CommandException(UserCommand.noSuchUser(name));
      }
      ClientLogin login = port.login(cluster, name, password.password());
      Optional<Path> own = cluster.settings().clientFile().filter(_ -> isCurrentUser());
      // The client file that commands detect automatically must receive the new password.
      Path usual =
          own.filter(_ -> cluster.selection().file().isEmpty())
              .flatMap(file -> Optional.ofNullable(file.getParent()))
              .orElse(Path.of(""));
      ClientFiles files = fileOptions.of(name, usual);
      try (files) {
        files.prepare(login);
        set(users, login, files);
      }
      List<String> lines = new ArrayList<>();
      lines.add("changed the password of %s; existing connections remain open".formatted(name));
      lines.addAll(ClientFileOptions.advice(files, login, password.isGenerated(), "topic list"));
      own.filter(file -> !files.isPropertiesFile(file))
          .ifPresent(file ->
              lines.add("Your client file %s still contains the old password.".formatted(file)));
      cluster
          .format()
          .print(
              object(
                  "changed",
                  name,
                  "client",
                  ClientFileOptions.asMap(files, login, password.isGenerated())),
              String.join(System.lineSeparator(), lines));
      return 0;
    }
  }

  /** Returns whether the command is authenticated as the user whose password it changes. */
  private boolean isCurrentUser() {
    return cluster.settings().loginName().filter(name::equals).isPresent();
  }

  /** Sets the password and then publishes the files that contain it. */
  static void set(ScramUsers users, ClientLogin login, ClientFiles files)
      throws ExecutionException, InterruptedException, IOException {
    try {
      users.setPassword(login.user(), login.password());
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof RetriableException) {
        String where =
            files
                .keepPrepared()
                .map(file -> "If it was, " + file + " contains the new password. ")
                .orElse("");
        throw new CommandException(
            ("cannot determine whether the password of %s was changed: %s%n%sRun the command"
                    + " again to be sure.")
                .formatted(login.user(), failure.getCause().getMessage(), where));
      }
      throw failure;
    }
    files.publish();
  }
}

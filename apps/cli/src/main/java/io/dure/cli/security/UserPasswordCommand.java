package io.dure.cli.security;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.Previews;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.ClientLogin;
import io.dure.rpc.ProposedChange;
import io.dure.text.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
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

  @Mixin Consequences consequences = new Consequences();

  @Override
  public Integer call() throws Exception {
    Optional<LocalAdminPassword> local = LocalAdminPassword.of(name, data, cluster);
    if (!consequences.confirm(cluster, local.isPresent() ? List.of() : lockedOut())) {
      return 0;
    } else if (local.isPresent()) {
      local.get().change(password.password(), cluster);
      return 0;
    }
    String result = "changed the password of %s; existing connections remain open".formatted(name);
    change(
        cluster,
        name,
        password,
        fileOptions,
        result,
        (users, next) -> users.setPassword(name, next));
    return 0;
  }

  private List<String> lockedOut() throws InterruptedException {
    var change = new ProposedChange.ReplacePassword(name);
    var warnings = new ArrayList<>(consequences.warnings(Previews.of(cluster, List.of(change))));
    if (!warnings.isEmpty()) {
      warnings.add(
          "%s accepts both passwords for a while"
              .formatted(cluster.command("user rotate " + ShellWord.quote(name))));
    }
    return warnings;
  }

  /** Stores a password in the cluster. */
  interface Store {
    void store(ScramUsers users, String password) throws ExecutionException, InterruptedException;
  }

  /**
   * Replaces the password of an existing user and its client files.
   *
   * @param result the first line of the output
   */
  static void change(
      ClusterOptions cluster,
      String name,
      PasswordOptions password,
      ClientFileOptions fileOptions,
      String result,
      Store store)
      throws Exception {
    try (Admin admin = cluster.connection().majorityAdmin()) {
      SaslListener port = SaslListener.find(cluster, admin);
      var users = new ScramUsers(admin);
      if (users.find(name).isEmpty()) {
        throw new CommandException(UserCommand.noSuchUser(name));
      }
      ClientLogin login = port.login(cluster, name, password.password());
      Optional<Path> own =
          cluster
              .settings()
              .clientFile()
              .filter(_ -> cluster.settings().loginName().equals(Optional.of(name)));
      // The client file that commands detect automatically must receive the new password.
      Path usual =
          own.filter(_ -> cluster.selection().file().isEmpty())
              .flatMap(file -> Optional.ofNullable(file.getParent()))
              .orElse(Path.of(""));
      ClientFiles files = fileOptions.of(name, usual);
      try (files) {
        files.prepare(login);
        set(users, login, files, store);
      }
      List<String> lines = new ArrayList<>();
      lines.add(result);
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
    }
  }

  /** Sets the password and then publishes the files that contain it. */
  static void set(ScramUsers users, ClientLogin login, ClientFiles files)
      throws ExecutionException, InterruptedException, IOException {
    set(users, login, files, (_, next) -> users.setPassword(login.user(), next));
  }

  private static void set(ScramUsers users, ClientLogin login, ClientFiles files, Store store)
      throws ExecutionException, InterruptedException, IOException {
    try {
      store.store(users, login.password());
    } catch (ExecutionException | KafkaException failure) {
      Throwable cause =
          failure instanceof ExecutionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      if (cause instanceof RetriableException || failure.getCause() instanceof IOException) {
        String where =
            files
                .keepPrepared()
                .map(file -> "If it was, " + file + " contains the new password. ")
                .orElse("");
        throw new CommandException(
            ("cannot determine whether the password of %s was changed: %s%n%sRun the command"
                    + " again to be sure.")
                .formatted(login.user(), cause.getMessage(), where));
      }
      throw failure;
    }
    files.publish();
  }
}

package io.dure.cli.security;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.LocalClientFile;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.AdminFiles;
import io.dure.pki.SecurityDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Resets the password of the {@code admin} user through the data directory of a secure broker on
 * this machine. The broker applies the password to the cluster, so the old password is not
 * required.
 *
 * @param data the data directory
 */
record LocalAdminPassword(Path data) {
  private static final long POLL_INTERVAL_MS = 100;

  /**
   * Returns the given data directory or, if the command does not specify a cluster, the default
   * local one. Returns empty if the password must be changed over a connection.
   */
  static Optional<LocalAdminPassword> of(
      String user, Optional<Path> given, ClusterOptions cluster) {
    if (!user.equals(AdminFiles.ADMIN)) {
      if (given.isPresent()) {
        throw new CommandException("--data can be used only for the admin user");
      }
      return Optional.empty();
    }
    if (given.isPresent() && !SecurityDirectory.in(given.get()).exists()) {
      throw new CommandException(
          "%s is not the data directory of a secure broker"
              .formatted(given.get().toAbsolutePath()));
    }
    return given
        .or(() ->
            !cluster.selection().isEmpty()
                ? Optional.empty()
                : LocalClientFile.DEFAULT_DATA_DIRECTORIES.stream()
                    .filter(each -> SecurityDirectory.in(each).exists())
                    .findFirst())
        .map(LocalAdminPassword::new);
  }

  /** Stores the password and waits until the cluster has applied it. */
  void change(String password, ClusterOptions cluster) throws InterruptedException {
    SecurityDirectory directory = SecurityDirectory.in(data);
    try {
      directory.storeAdminPassword(password);
      for (long waitedMs = 0;
          directory.pendingAdminPassword().isPresent();
          waitedMs += POLL_INTERVAL_MS) {
        if (waitedMs >= cluster.timeoutMs) {
          throw new CommandException(
              ("the broker with data directory %s did not apply the password within %d ms%nIt"
                      + " will do so as soon as it is ready. If it is running, check its log.")
                  .formatted(data, cluster.timeoutMs));
        }
        Thread.sleep(POLL_INTERVAL_MS);
      }
    } catch (IOException e) {
      throw new CommandException(
          "cannot access %s: %s%nRun the command as the user that runs the broker."
              .formatted(data, FailureText.message(e)));
    }
    Path file = data.resolve(AdminFiles.DIRECTORY).resolve(AdminFiles.PROPERTIES);
    cluster
        .format()
        .print(
            object("changed", AdminFiles.ADMIN, "client", file.toString()),
            "changed the password of admin; existing connections remain open\n"
                + ClientFiles.describe(
                    AdminFiles.NAMES.stream().map(file::resolveSibling).toList()));
  }
}

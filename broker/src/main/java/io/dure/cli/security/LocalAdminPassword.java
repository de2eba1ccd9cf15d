package io.dure.cli.security;

import static io.dure.base.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.LocalClientFile;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.AdminFiles;
import io.dure.pki.SecurityFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Replaces the password of the user {@code admin} through the data folder of a secure node on this
 * machine. The node hands it to the cluster, so this works without the password that was forgotten.
 *
 * @param data the data folder
 */
record LocalAdminPassword(Path data) {
  private static final long LOOK_EVERY_MS = 100;

  /**
   * Returns the data folder that was given or, if the command names no cluster, the one that is
   * here; empty if the password is to be changed by a connection.
   */
  static Optional<LocalAdminPassword> of(
      String user, Optional<Path> given, ClusterOptions cluster) {
    if (!user.equals(AdminFiles.ADMIN)) {
      if (given.isPresent()) {
        throw new CommandException("--data is for the user admin only");
      }
      return Optional.empty();
    }
    if (given.isPresent() && !SecurityFolder.in(given.get()).exists()) {
      throw new CommandException(
          "%s is no data folder of a secure node".formatted(given.get().toAbsolutePath()));
    }
    boolean connects = cluster.isGiven("--bootstrap") || cluster.isGiven("--command-config");
    return given
        .or(() ->
            connects
                ? Optional.empty()
                : LocalClientFile.USUAL_DATA.stream()
                    .filter(each -> SecurityFolder.in(each).exists())
                    .findFirst())
        .map(LocalAdminPassword::new);
  }

  /** Waits until the cluster has the password. */
  void change(String password, ClusterOptions cluster) throws InterruptedException {
    SecurityFolder folder = SecurityFolder.in(data);
    try {
      folder.storeAdminPassword(password);
      for (long waitedMs = 0; folder.adminPasswordToSet().isPresent(); waitedMs += LOOK_EVERY_MS) {
        if (waitedMs >= cluster.timeoutMs) {
          throw new CommandException(
              "the node of %s has not taken the password within %d ms%nIt does so as soon as it serves; if it runs, its log tells what it waits for."
                  .formatted(data, cluster.timeoutMs));
        }
        Thread.sleep(LOOK_EVERY_MS);
      }
    } catch (IOException e) {
      throw new CommandException(
          "cannot use %s: %s%nRun the command as the user that runs the node.".formatted(data, e));
    }
    Path file = data.resolve(AdminFiles.FOLDER).resolve(AdminFiles.PROPERTIES);
    cluster.say(
        object("changed", AdminFiles.ADMIN, "client", file.toString()),
        "admin has a new password. Programs that are connected stay so.%nclient files, which only you can read: %s, %s"
            .formatted(file, file.resolveSibling("admin.env")));
  }
}

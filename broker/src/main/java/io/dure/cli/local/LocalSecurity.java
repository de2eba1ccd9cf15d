package io.dure.cli.local;

import static io.dure.base.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import io.dure.pki.AdminFiles;
import io.dure.pki.PrivateFiles;
import io.dure.pki.SecurityFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What makes the brokers of {@code dure up} a secure cluster: the same certificate authority in all
 * data folders. They are on one machine, so none has to wait for another to get it.
 *
 * @param first the data folder of the first broker, which gets the admin's client files
 */
record LocalSecurity(Path first) {
  /**
   * Makes the authority, if there is none and the cluster is to be secure, and gives it to all.
   *
   * @param folders the brokers' data folders
   * @return empty for an open cluster
   */
  static Optional<LocalSecurity> of(List<Path> folders, boolean wanted) {
    Path first = folders.getFirst();
    SecurityFolder source = SecurityFolder.in(first);
    if (!wanted && !source.exists()) {
      return Optional.empty();
    }
    try {
      for (Path each : folders) {
        PrivateFiles.makeFolder(each);
      }
      if (!source.exists()) {
        source.found(Instant.now());
      }
      for (Path each : folders) {
        SecurityFolder folder = SecurityFolder.in(each);
        if (!folder.exists()) {
          folder.store(source.authorities());
        }
      }
      return Optional.of(new LocalSecurity(first));
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandException(
          "cannot make a secure cluster in %s: %s".formatted(first, e.getMessage()));
    }
  }

  String advice() {
    return ("secure: log in as admin with %s; " + DURE + " finds it by itself in this folder")
        .formatted(first.resolve(AdminFiles.FOLDER).resolve(AdminFiles.PROPERTIES));
  }
}

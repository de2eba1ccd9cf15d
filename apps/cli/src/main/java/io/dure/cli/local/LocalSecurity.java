package io.dure.cli.local;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.AdminFiles;
import io.dure.pki.PrivateFiles;
import io.dure.pki.SecurityDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Secures the cluster of {@code dure up} by storing the same CA in every data directory. The
 * brokers share a machine, so they do not need to obtain the CA from each other.
 *
 * @param first the data directory of the first broker, which receives the admin's client files
 */
record LocalSecurity(Path first) {
  /**
   * Creates the CA if security is requested and no CA exists, and copies it to every broker.
   *
   * @param directories the brokers' data directories
   * @return empty if the cluster is not secured
   */
  static Optional<LocalSecurity> of(List<Path> directories, boolean wanted) {
    Path first = directories.getFirst();
    SecurityDirectory source = SecurityDirectory.in(first);
    if (!wanted && !source.exists()) {
      return Optional.empty();
    }
    try {
      for (Path each : directories) {
        PrivateFiles.createDirectory(each);
      }
      if (!source.exists()) {
        source.createCa(Instant.now());
      }
      for (Path each : directories) {
        SecurityDirectory directory = SecurityDirectory.in(each);
        if (!directory.exists()) {
          directory.store(source.readCas());
        }
      }
      return Optional.of(new LocalSecurity(first));
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandException(
          "cannot set up a secure cluster in %s: %s".formatted(first, FailureText.message(e)));
    }
  }

  /**
   * Returns the instructions for connecting, once the first broker is ready.
   *
   * @param isTerminal whether the output is a terminal; the password is printed only there, so that
   *     it does not end up in a file
   */
  List<String> advice(boolean isTerminal) {
    String connect =
        ("security is enabled; connect as admin with %s ("
                + DURE
                + " uses this file automatically when run from this directory)")
            .formatted(first.resolve(AdminFiles.DIRECTORY).resolve(AdminFiles.PROPERTIES));
    Optional<String> password = isTerminal ? AdminFiles.password(first) : Optional.empty();
    return password
        .map(text -> List.of(connect, "user admin  password " + text))
        .orElse(List.of(connect, "that file also has the password for the console"));
  }
}

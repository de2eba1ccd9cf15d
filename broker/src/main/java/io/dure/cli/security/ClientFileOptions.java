package io.dure.cli.security;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.ShellWord;
import io.dure.pki.ClientLogin;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for where a user's client files go, and what to say about them. */
final class ClientFileOptions {
  @Option(
      names = "--files",
      paramLabel = "DIR",
      description = "The folder for the client files (default: the current one).")
  Optional<Path> folder = Optional.empty();

  @Option(
      names = "--no-files",
      description = "Write no client files; a password that was made is printed instead.")
  boolean none;

  ClientFiles of(String user) {
    return of(user, Path.of(""));
  }

  /**
   * @param usual the folder if none is given
   */
  ClientFiles of(String user, Path usual) {
    return new ClientFiles(!none, folder.orElse(usual), user);
  }

  /**
   * Returns how to use the files, or else the password.
   *
   * @param example a command for which the user has the rights
   */
  static List<String> advice(ClientFiles files, ClientLogin login, boolean isMade, String example) {
    List<String> lines = new ArrayList<>();
    if (!files.isWanted()) {
      if (isMade) {
        lines.add("password (shown only now): " + login.password());
      }
      return lines;
    }
    Path properties = files.properties();
    Path environment = files.environment();
    String file = ShellWord.quote(properties.toString());
    lines.add("client files, which only you can read: " + properties + ", " + environment);
    lines.add(("  " + DURE + " %s --command-config %s").formatted(example, file));
    lines.add(
        "  kafka-topics.sh --list --bootstrap-server %s --command-config %s"
            .formatted(ShellWord.quote(login.bootstrap()), file));
    lines.add(
        "  set -a; . %s; set +a    # for programs that read KAFKA_BOOTSTRAP_SERVERS, KAFKA_SASL_USERNAME, …"
            .formatted(
                ShellWord.quote((environment.getParent() == null ? "./" : "") + environment)));
    if (login.isTls() && login.trusted().isEmpty()) {
      lines.add(
          "If the brokers' certificates are not from a public authority, add it:"
              + " ssl.truststore.type=PEM and ssl.truststore.location=FILE.");
    }
    return lines;
  }

  /** Returns the facts of {@link #advice}, for JSON. */
  static Map<String, Object> asMap(ClientFiles files, ClientLogin login, boolean isMade) {
    return object(
        "properties",
        files.isWanted() ? Optional.of(files.properties()) : Optional.empty(),
        "environment",
        files.isWanted() ? Optional.of(files.environment()) : Optional.empty(),
        "password",
        !files.isWanted() && isMade ? Optional.of(login.password()) : Optional.empty());
  }
}

package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.pki.ClientLogin;
import io.dure.text.ShellWord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The options that control where a user's client files are written, and the instructions for using
 * them.
 */
final class ClientFileOptions {
  @Option(
      names = "--files",
      paramLabel = "DIR",
      description = "Directory for the client files (default: the current directory).")
  Optional<Path> directory = Optional.empty();

  @Option(
      names = "--no-files",
      description = "Do not write client files. A generated password is printed instead.")
  boolean none;

  ClientFiles of(String user) {
    return of(user, Path.of(""));
  }

  /**
   * @param defaultDirectory the default directory
   */
  ClientFiles of(String user, Path defaultDirectory) {
    return new ClientFiles(!none, directory.orElse(defaultDirectory), user);
  }

  /**
   * Returns instructions for using the files, or the generated password if no files are written.
   *
   * @param example a command that the user is authorized to run
   */
  static List<String> advice(
      ClientFiles files, ClientLogin login, boolean isGenerated, String example) {
    List<String> lines = new ArrayList<>();
    if (!files.isEnabled()) {
      if (isGenerated) {
        lines.add("password (shown only once): " + login.password());
      }
      return lines;
    }
    Path properties = files.properties();
    Path environment = files.environment();
    String file = ShellWord.quote(properties.toString());
    lines.add(ClientFiles.describe(files.published()));
    lines.add(("  " + DURE + " %s --command-config %s").formatted(example, file));
    lines.add(
        "  kafka-topics.sh --list --bootstrap-server %s --command-config %s"
            .formatted(ShellWord.quote(login.bootstrap()), file));
    lines.add("  kcat -F %s -L".formatted(ShellWord.quote(files.kcat().toString())));
    lines.add(
        "  set -a; . %s; set +a    # for programs that read KAFKA_BOOTSTRAP_SERVERS, KAFKA_SASL_USERNAME, …"
            .formatted(
                ShellWord.quote((environment.getParent() == null ? "./" : "") + environment)));
    files
        .caCertificates()
        .ifPresent(it ->
            lines.add(
                "%s and %s refer to %s; if you move them, copy that file too and change the path."
                    .formatted(
                        environment.getFileName(),
                        files.kcat().getFileName(),
                        it.toAbsolutePath())));
    if (login.isTls() && login.trusted().isEmpty()) {
      lines.add(
          "If the broker certificates are not signed by a public CA, also set"
              + " ssl.truststore.type=PEM and ssl.truststore.location=FILE.");
    }
    return lines;
  }

  /** Returns the information in {@link #advice} for JSON output. */
  static Map<String, Object> asMap(ClientFiles files, ClientLogin login, boolean isGenerated) {
    return object(
        "properties",
        files.isEnabled() ? Optional.of(files.properties()) : Optional.empty(),
        "environment",
        files.isEnabled() ? Optional.of(files.environment()) : Optional.empty(),
        "kcat",
        files.isEnabled() ? Optional.of(files.kcat()) : Optional.empty(),
        "caCertificates",
        files.caCertificates(),
        "password",
        !files.isEnabled() && isGenerated ? Optional.of(login.password()) : Optional.empty());
  }
}

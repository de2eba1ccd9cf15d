package io.dure.server;

import io.dure.config.TlsKeys;
import io.dure.net.tls.TlsSettings;
import io.dure.server.config.Config;
import io.dure.server.config.EnvironmentSettings;
import io.dure.text.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * The file that tells the container health check that the broker has started and where its console
 * listens. It contains one line: the process ID, followed by {@code HOST:PORT} or {@code off}.
 */
final class ReadyFile {
  private static final Pattern READY = Pattern.compile("^ready .* console=(\\S+)");

  private ReadyFile() {}

  /** Returns a consumer of the broker's output that writes the file when it sees the ready line. */
  static Consumer<String> writer(Config config, Map<String, String> variables) {
    String file = variables.getOrDefault(EnvironmentSettings.READY_FILE, "");
    return line -> {
      Matcher ready = READY.matcher(line);
      if (!file.isEmpty() && ready.find()) {
        write(Path.of(file), requiresCertificate(config) ? "off" : ready.group(1));
      }
    };
  }

  /**
   * Returns whether the console requires a client certificate, which the health check does not
   * have.
   */
  private static boolean requiresCertificate(Config config) {
    Map<String, String> ssl =
        config.listeners().getFirst().tls().map(TlsSettings::ssl).orElse(Map.of());
    return "required".equalsIgnoreCase(ssl.get(TlsKeys.CLIENT_AUTH.key()));
  }

  private static void write(Path file, String console) {
    try {
      Files.writeString(file, ProcessHandle.current().pid() + " " + console + "\n");
    } catch (IOException e) {
      LoggerFactory.getLogger(ReadyFile.class)
          .warn("the health check will fail: cannot write {}: {}", file, ErrorText.of(e));
    }
  }
}

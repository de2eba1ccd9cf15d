package io.dure.server.listener;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The maximum number of client connections: {@code max.connections}, or less where the process may
 * not open enough files. Each connection and each open segment takes a file descriptor. Confined to
 * the main thread.
 */
public final class ConnectionLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
  private static final Pattern OPEN_FILES = Pattern.compile("Max open files\\s+(\\d+)\\s.*");

  private final OptionalLong openFiles;
  private long lastLogged = -1;

  /**
   * @param openFiles the limit of open files; empty if there is none or it is not known
   */
  ConnectionLimit(OptionalLong openFiles) {
    this.openFiles = openFiles;
  }

  /** Uses the limit of this process, if the system has {@code /proc}. */
  public static ConnectionLimit ofThisProcess() {
    try {
      return new ConnectionLimit(openFiles(Files.readAllLines(Path.of("/proc/self/limits"))));
    } catch (IOException otherSystem) {
      return new ConnectionLimit(OptionalLong.empty());
    }
  }

  /** Returns the soft limit from the lines of {@code /proc/self/limits}; empty if there is none. */
  static OptionalLong openFiles(List<String> limits) {
    return limits.stream()
        .map(OPEN_FILES::matcher)
        .filter(Matcher::matches)
        .mapToLong(line -> Long.parseLong(line.group(1)))
        .findFirst();
  }

  /**
   * Returns {@code wanted}, or two thirds of the open files if that is less: the rest is left to
   * segments. Logs a lower result once for each value. {@link Integer#MAX_VALUE}, Kafka's default,
   * means as many as possible and is not logged.
   */
  public int limitFor(int wanted) {
    if (openFiles.isEmpty()) {
      return wanted;
    }
    long limit = openFiles.getAsLong();
    long most = limit - limit / 3;
    if (wanted <= most) {
      return wanted;
    }
    if (lastLogged != wanted && wanted != Integer.MAX_VALUE) {
      lastLogged = wanted;
      LOG.warn(
          "max.connections is {}, but this process may have {} files open, and segments need some: {} connections are taken at a time; raise the limit (ulimit -n, or LimitNOFILE= of systemd), or set max.connections to {} or less",
          wanted,
          limit,
          most,
          most);
    }
    return (int) most;
  }
}

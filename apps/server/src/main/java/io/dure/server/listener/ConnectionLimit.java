package io.dure.server.listener;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The maximum number of client connections: {@code max.connections}, or fewer if the open file
 * limit of the process is too low. Each connection and each open segment uses a file descriptor.
 * Confined to the main thread.
 */
public final class ConnectionLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
  private static final Pattern OPEN_FILES = Pattern.compile("Max open files\\s+(\\d+)\\s.*");

  /** Idle connections with TLS and SASL then take at most a quarter of the heap. */
  private static final int HEAP_BYTES_PER_CONNECTION = 24 << 10;

  private static final int MIN_DEFAULT = 10_000;

  private final int fittingHeap;
  private final OptionalLong openFiles;
  private long lastLogged = -1;

  /**
   * @param openFiles the open file limit; empty if it is unlimited or unknown
   */
  ConnectionLimit(OptionalLong openFiles, long heapBytes) {
    this.fittingHeap =
        Math.clamp(heapBytes / HEAP_BYTES_PER_CONNECTION, MIN_DEFAULT, Integer.MAX_VALUE);
    this.openFiles = openFiles;
  }

  /** Creates an instance with the limit of this process. */
  public static ConnectionLimit ofThisProcess() {
    long heapBytes = Runtime.getRuntime().maxMemory();
    try {
      return new ConnectionLimit(
          openFiles(Files.readAllLines(Path.of("/proc/self/limits"))), heapBytes);
    } catch (IOException e) {
      return new ConnectionLimit(openFilesFromJvm(), heapBytes);
    }
  }

  /** Returns the limit on a system without {@code /proc}. This is slower: it loads many classes. */
  static OptionalLong openFilesFromJvm() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? OptionalLong.of(unix.getMaxFileDescriptorCount())
        : OptionalLong.empty();
  }

  /**
   * Returns the soft limit from the lines of {@code /proc/self/limits}, or empty if there is no
   * limit.
   */
  static OptionalLong openFiles(List<String> limits) {
    return limits.stream()
        .map(OPEN_FILES::matcher)
        .filter(Matcher::matches)
        .mapToLong(line -> Long.parseLong(line.group(1)))
        .findFirst();
  }

  /**
   * Returns the number of descriptors that segments may hold: three quarters of the open file
   * limit. Few brokers have both that many segments and that many connections, so the two limits
   * overlap.
   */
  public int segmentDescriptors() {
    long limit = openFiles.orElse(Integer.MAX_VALUE);
    return Math.clamp(limit - limit / 4, 1, Integer.MAX_VALUE);
  }

  /**
   * Returns the setting, capped at two thirds of the open file limit; the rest is reserved for
   * segments. A reduction is logged once per value. {@link Integer#MAX_VALUE}, the default, means
   * as many as fit the heap, and is not logged.
   */
  public int limitFor(int setting) {
    int wanted = setting == Integer.MAX_VALUE ? fittingHeap : setting;
    if (openFiles.isEmpty()) {
      return wanted;
    }
    long limit = openFiles.getAsLong();
    long most = limit - limit / 3;
    if (wanted <= most) {
      return wanted;
    }
    if (lastLogged != wanted && setting != Integer.MAX_VALUE) {
      lastLogged = wanted;
      LOG.warn(
          "max.connections is {}, but the open file limit is {} and log segments also need"
              + " file descriptors, so at most {} connections are accepted; raise the limit (ulimit"
              + " -n, or LimitNOFILE= in systemd), or set max.connections to {} or less",
          wanted,
          limit,
          most,
          most);
    }
    return (int) most;
  }
}

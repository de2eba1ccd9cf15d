package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.server.directory.MetaProperties;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** Determines the data directory from all Kafka settings that affect it. */
final class DataLocation {
  private static final String LOG_DIRS = NodeKeys.LOG_DIRS.key();
  private static final String LOG_DIR = "log.dir";
  private static final String METADATA_DIR = "metadata.log.dir";
  private static final String CORDONED = "cordoned.log.dirs";

  private DataLocation() {}

  /**
   * Sets {@code log.dirs}, unless its built-in default applies.
   *
   * @param overridden whether an option or an environment variable has set {@code log.dirs}
   */
  static void apply(Map<String, String> settings, Map<String, String> defaults, boolean overridden)
      throws ConfigException {
    settings.remove(LOG_DIRS, "");
    settings.remove(LOG_DIR, "");
    if (!settings.containsKey(LOG_DIRS) && settings.containsKey(LOG_DIR)) {
      settings.put(LOG_DIRS, settings.get(LOG_DIR));
      settings.remove(LOG_DIR);
      rejectIfAbandoned(LOG_DIR, directory(settings), directory(defaults));
    } else if (defaults.containsKey(LOG_DIRS) && !overridden) {
      settings.putIfAbsent(LOG_DIRS, defaults.get(LOG_DIRS));
      rejectIfAbandoned(LOG_DIRS, directory(settings), directory(defaults));
    }
    String metadata = Optional.ofNullable(settings.remove(METADATA_DIR)).orElse("");
    if (!metadata.isEmpty() && !absolute(metadata).equals(directory(settings))) {
      throw new ConfigException(
          ("%s=%s is not supported: a broker stores metadata and records in one directory, %s;"
                  + " remove this setting, or set log.dirs to the same directory")
              .formatted(METADATA_DIR, metadata, directory(settings)));
    }
    if (!settings.getOrDefault(CORDONED, "").isEmpty()) {
      throw new ConfigException(
          CORDONED
              + " is not supported: a broker has one data directory; to move replicas off it,"
              + " decommission the broker");
    }
  }

  /**
   * Throws if existing data would be left behind. Earlier releases ignored {@code log.dir} and a
   * container's mounted {@code server.properties}, and stored their data in the default directory.
   */
  private static void rejectIfAbandoned(String key, Path chosen, Path usual)
      throws ConfigException {
    if (!Files.exists(chosen.resolve(MetaProperties.NAME))
        && Files.exists(usual.resolve(MetaProperties.NAME))) {
      throw new ConfigException(
          ("%1$s=%2$s contains no data, but the default directory %3$s does; an earlier"
                  + " release may have ignored this setting. To keep that data, move the contents of"
                  + " %3$s to %2$s, or start with --data %3$s. To start with an empty directory, use"
                  + " --data %2$s (in a container, set DURE_LOG_DIRS instead of --data)")
              .formatted(key, chosen, usual));
    }
  }

  /** Returns the absolute path of the data directory. */
  static Path directory(Map<String, String> settings) throws ConfigException {
    return absolute(read(settings));
  }

  /**
   * Returns {@code log.dirs} and rejects a list. The name of an existing directory may contain a
   * comma: earlier releases allowed it.
   */
  static String read(Map<String, String> settings) throws ConfigException {
    String directory = NodeKeys.LOG_DIRS.read(settings);
    if (directory.contains(",") && !Files.isDirectory(Path.of(directory))) {
      String reason =
          "a broker has one data directory; to use several disks, combine them into one"
              + " volume or start a broker on each";
      throw NodeKeys.LOG_DIRS.type().rejected(LOG_DIRS, directory, reason);
    }
    return directory;
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize();
  }

  /**
   * The identity of the node that has used a data directory.
   *
   * @param hasPeers whether the directory lists other brokers
   */
  record Owner(String nodeId, boolean hasPeers) {}

  /**
   * Reads the owner without locking the directory. Also returns empty if the directory is
   * unreadable or was not written by Dure; the node reports that when it opens the directory.
   */
  static Optional<Owner> owner(Map<String, String> settings) throws ConfigException {
    var meta = new Properties();
    try (Reader in = Files.newBufferedReader(directory(settings).resolve(MetaProperties.NAME))) {
      meta.load(in);
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
    String node = meta.getProperty("node.id");
    String voters = meta.getProperty("voters");
    if (node == null || voters == null) {
      return Optional.empty();
    }
    return Optional.of(
        new Owner(node, !voters.equals(node) || !meta.getProperty("members", "").isEmpty()));
  }
}

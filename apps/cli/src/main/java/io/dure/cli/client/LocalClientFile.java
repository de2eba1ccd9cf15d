package io.dure.cli.client;

import io.dure.config.ConfigException;
import io.dure.pki.AdminFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Locates the admin client file that {@code dure start --secure} or {@code dure up --secure}
 * created under the working directory. Commands use it automatically if it matches the cluster that
 * they connect to.
 */
public final class LocalClientFile {
  private static final int PROBE_TIMEOUT_MS = 1_000;

  /**
   * The default data directories of {@code dure start} and of the first broker of {@code dure up}.
   */
  public static final List<Path> DEFAULT_DATA_DIRECTORIES =
      List.of(Path.of("dure-data"), Path.of("dure-data", "local", "node-1"));

  private LocalClientFile() {}

  /**
   * Returns the client file for a cluster, or empty if no file exists or the cluster is not
   * secured.
   *
   * @param bootstrap the addresses of the cluster
   * @param isDefault whether these are the default addresses, in which case any secure cluster
   *     matches
   */
  static Optional<Path> find(String bootstrap, boolean isDefault) {
    return find(DEFAULT_DATA_DIRECTORIES, bootstrap, isDefault);
  }

  static Optional<Path> find(List<Path> dataDirectories, String bootstrap, boolean isDefault) {
    List<Path> own =
        dataDirectories.stream()
            .map(data -> data.resolve(AdminFiles.DIRECTORY).resolve(AdminFiles.PROPERTIES))
            .filter(LocalClientFile::isOwnedByCurrentUser)
            .toList();
    return own.stream()
        .filter(file -> !Collections.disjoint(addresses(file), List.of(bootstrap.split(","))))
        .findFirst()
        .or(() -> isDefault ? own.stream().findFirst() : Optional.empty())
        .filter(file -> !responds(bootstrap, Map.of()) || respondsWith(file, bootstrap));
  }

  /**
   * Returns whether the current user owns the file. Another user's file could point to any server.
   */
  private static boolean isOwnedByCurrentUser(Path file) {
    try {
      return Files.getOwner(file).getName().equals(System.getProperty("user.name"));
    } catch (IOException missing) {
      return false;
    }
  }

  private static Map<String, String> settings(Path file) {
    try {
      return ClientSettings.read(file.toString(), System.getenv());
    } catch (ConfigException e) {
      return Map.of();
    }
  }

  private static List<String> addresses(Path file) {
    return List.of(settings(file).getOrDefault("bootstrap.servers", "").split(","));
  }

  /** A cluster that is migrating to secure mode serves clients both with and without TLS. */
  private static boolean respondsWith(Path file, String bootstrap) {
    try {
      Map<String, String> settings = settings(file);
      return settings.containsKey("security.protocol") && responds(bootstrap, settings);
    } catch (RuntimeException unusable) {
      return false;
    }
  }

  private static boolean responds(String bootstrap, Map<String, String> settings) {
    var path = new ConnectionProbe(ClientSockets.of(settings));
    var results = path.probeAll(List.of(bootstrap.split(",")), PROBE_TIMEOUT_MS);
    return !ConnectionProbe.responding(results).isEmpty();
  }
}

package io.dure.cli.client;

import io.dure.cli.client.ClientPath.End;
import io.dure.pki.AdminFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * The admin's client file that {@code dure start --secure} or {@code dure up --secure} has left in
 * this folder. Commands use it without being told, as long as it fits the cluster they talk to.
 */
public final class LocalClientFile {
  private static final int ANSWER_MS = 1_000;

  /** The data folders of {@code dure start} and of the first broker of {@code dure up}. */
  public static final List<Path> USUAL_DATA =
      List.of(Path.of("dure-data"), Path.of("dure-data", "local", "node-1"));

  private LocalClientFile() {}

  /**
   * Returns the file for a cluster; empty if there is none, or the cluster is open.
   *
   * @param bootstrap addresses of the cluster
   * @param isDefault whether nobody has named these addresses: then any secure cluster will do
   */
  static Optional<Path> find(String bootstrap, boolean isDefault) {
    return find(USUAL_DATA, bootstrap, isDefault);
  }

  static Optional<Path> find(List<Path> dataFolders, String bootstrap, boolean isDefault) {
    List<Path> own =
        dataFolders.stream()
            .map(data -> data.resolve(AdminFiles.FOLDER).resolve(AdminFiles.PROPERTIES))
            .filter(LocalClientFile::isOwn)
            .toList();
    return own.stream()
        .filter(file -> !Collections.disjoint(addresses(file), List.of(bootstrap.split(","))))
        .findFirst()
        .or(() -> isDefault ? own.stream().findFirst() : Optional.empty())
        .filter(file -> !responds(bootstrap, Map.of()) || respondsWith(file, bootstrap));
  }

  /** Whether this user has written the file: that of somebody else might lead anywhere. */
  private static boolean isOwn(Path file) {
    try {
      return Files.getOwner(file).getName().equals(System.getProperty("user.name"));
    } catch (IOException missing) {
      return false;
    }
  }

  private static Map<String, String> settings(Path file) {
    var settings = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      settings.load(in);
    } catch (IOException | IllegalArgumentException e) {
      return Map.of();
    }
    return settings.stringPropertyNames().stream()
        .collect(Collectors.toMap(key -> key, settings::getProperty));
  }

  private static List<String> addresses(Path file) {
    return List.of(settings(file).getOrDefault("bootstrap.servers", "").split(","));
  }

  /** A cluster that is becoming secure serves clients with and without TLS. */
  private static boolean respondsWith(Path file, String bootstrap) {
    try {
      Map<String, String> settings = settings(file);
      return settings.containsKey("security.protocol") && responds(bootstrap, settings);
    } catch (RuntimeException unusable) {
      return false;
    }
  }

  private static boolean responds(String bootstrap, Map<String, String> settings) {
    var path = new ClientPath(ClientSockets.of(settings));
    return path.walk(bootstrap.split(",")[0], ANSWER_MS) instanceof End.Kafka;
  }
}

package io.dure.pki;

import io.dure.client.JaasEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The client files for the {@code admin} user of a secure cluster, stored in the {@code client}
 * subdirectory of a node's data directory. Only the owner can read them.
 *
 * @param bootstrap the bootstrap servers, as a comma-separated list of HOST:PORT
 * @param caCertificate the certificate of the cluster's CA, as PEM text
 * @param registry the URL of this node's schema registry
 */
public record AdminFiles(
    String bootstrap, String password, String caCertificate, Optional<String> registry) {
  public static final String DIRECTORY = "client";
  public static final String PROPERTIES = "admin.properties";
  public static final String ADMIN = "admin";
  private static final String ENVIRONMENT = "admin.env";
  private static final String KCAT = ADMIN + KcatConfig.SUFFIX;
  private static final String CERTIFICATE = "ca.pem";

  /** The names of all files. */
  public static final List<String> NAMES = List.of(PROPERTIES, ENVIRONMENT, KCAT, CERTIFICATE);

  /**
   * Writes the files, replacing existing ones.
   *
   * @param location the path by which clients, which read the files, reach {@code data}
   */
  public void write(Path data, Path location) throws IOException {
    Path directory = data.resolve(DIRECTORY);
    Path certificate = location.resolve(DIRECTORY).resolve(CERTIFICATE);
    var login =
        new ClientLogin(
            bootstrap,
            "SASL_SSL",
            "SCRAM-SHA-512",
            ADMIN,
            password,
            Optional.of(caCertificate),
            true,
            true,
            registry);
    PrivateFiles.createDirectory(directory);
    PrivateFiles.write(directory.resolve(CERTIFICATE), caCertificate);
    PrivateFiles.write(directory.resolve(ENVIRONMENT), login.environment(certificate));
    PrivateFiles.write(directory.resolve(KCAT), KcatConfig.of(login, certificate));
    PrivateFiles.write(directory.resolve(PROPERTIES), login.properties());
  }

  /** Returns the password in a data directory's client files, or empty if it cannot be read. */
  public static Optional<String> password(Path data) {
    var settings = new Properties();
    try (InputStream in = Files.newInputStream(data.resolve(DIRECTORY).resolve(PROPERTIES))) {
      settings.load(in);
    } catch (IOException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
    return JaasEntry.parse(settings.getProperty(JaasEntry.KEY, ""))
        .map(entry -> entry.options().get("password"));
  }

  /**
   * Replaces the cluster's CA certificates in all client files that contain them.
   *
   * @param certificates the certificates of the cluster's CAs, as PEM text
   */
  public static void trust(Path data, String certificates) throws IOException {
    Path directory = data.resolve(DIRECTORY);
    if (!Files.isDirectory(directory)) {
      return;
    }
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.filter(each -> each.toString().matches(".*\\.(pem|properties)")).toList();
    }
    for (Path file : files) {
      Optional<String> changed = ClientTrust.renew(Files.readString(file), certificates);
      if (changed.isPresent()) {
        PrivateFiles.write(file, changed.get());
      }
    }
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "AdminFiles(" + bootstrap + ")";
  }
}

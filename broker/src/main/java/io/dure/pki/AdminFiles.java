package io.dure.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files with which the user {@code admin} of a secure cluster connects: in the folder {@code
 * client} of a node's data folder. Only the owner may read them.
 *
 * @param bootstrap where clients connect first: HOST:PORT, with commas
 * @param authority the certificate of the cluster's authority, as PEM text
 */
public record AdminFiles(String bootstrap, String password, String authority) {
  public static final String FOLDER = "client";
  public static final String PROPERTIES = "admin.properties";
  public static final String ADMIN = "admin";

  /** Writes the files, or replaces them. */
  public void write(Path data) throws IOException {
    Path folder = data.resolve(FOLDER);
    Path certificate = folder.resolve("ca.pem");
    var login =
        new ClientLogin(
            bootstrap, "SASL_SSL", "SCRAM-SHA-512", ADMIN, password, Optional.of(authority), true);
    PrivateFiles.makeFolder(folder);
    PrivateFiles.write(certificate, authority);
    PrivateFiles.write(folder.resolve("admin.env"), login.environment(certificate));
    PrivateFiles.write(folder.resolve(PROPERTIES), login.properties());
  }

  /**
   * Has all files in the folder that hold certificates of the cluster trust others.
   *
   * @param certificates those of the cluster's authorities, as PEM text
   */
  public static void trust(Path data, String certificates) throws IOException {
    Path folder = data.resolve(FOLDER);
    if (!Files.isDirectory(folder)) {
      return;
    }
    List<Path> files;
    try (Stream<Path> all = Files.list(folder)) {
      files = all.filter(each -> each.toString().matches(".*\\.(pem|properties)")).toList();
    }
    for (Path file : files) {
      Optional<String> changed = ClientTrust.renew(Files.readString(file), certificates);
      if (changed.isPresent()) {
        PrivateFiles.write(file, changed.get());
      }
    }
  }

  /** Does not show the password. */
  @Override
  public String toString() {
    return "AdminFiles(" + bootstrap + ")";
  }
}

package io.dure.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.ClientLogin;
import io.dure.pki.KcatConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The files that applications use to connect as a user: {@code NAME.properties} for Kafka's clients
 * and tools, {@code NAME.env} for applications that are configured through the environment, {@code
 * NAME.kcat} for kcat, and {@code NAME-ca.pem} with the CA certificates for those applications. The
 * files are readable only by their owner.
 */
public final class ClientFiles implements AutoCloseable {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private final boolean isEnabled;
  private final List<Path> prepared = new ArrayList<>();
  private final List<Path> published = new ArrayList<>();
  private final Path properties;
  private final Path environment;
  private final Path kcat;
  private final Path caCertificates;

  /**
   * @param isEnabled whether to write the files
   */
  ClientFiles(boolean isEnabled, Path directory, String user) {
    this.isEnabled = isEnabled;
    String name = user.replaceAll("[^\\w.@-]", "_").replaceFirst("^\\.", "_");
    properties = directory.resolve(name + ".properties");
    environment = directory.resolve(name + ".env");
    kcat = directory.resolve(name + KcatConfig.SUFFIX);
    caCertificates = directory.resolve(name + "-ca.pem");
  }

  boolean isEnabled() {
    return isEnabled;
  }

  Path properties() {
    return properties;
  }

  Path environment() {
    return environment;
  }

  Path kcat() {
    return kcat;
  }

  /** Returns the files that have been written. */
  List<Path> published() {
    return List.copyOf(published);
  }

  /** Returns the file of the CA certificates, if it has been written. */
  Optional<Path> caCertificates() {
    return Optional.of(caCertificates).filter(published::contains);
  }

  /** Returns the line that names written files. */
  public static String describe(List<Path> files) {
    return "client files (readable only by you): "
        + files.stream().map(Path::toString).collect(Collectors.joining(", "));
  }

  /** Returns whether the given file is the properties file that this object writes. */
  boolean isPropertiesFile(Path file) {
    return isEnabled
        && file.toAbsolutePath().normalize().equals(properties.toAbsolutePath().normalize());
  }

  /** Fails if any of the files already exists, because it may belong to another user. */
  void requireAbsent() {
    for (Path file : List.of(properties, environment, kcat, caCertificates)) {
      if (isEnabled && Files.exists(file)) {
        throw new CommandException(
            ("%s already exists%nMove it, or choose a different directory for the client files"
                    + " with --files.")
                .formatted(file));
      }
    }
  }

  /** Writes the files under temporary names, next to the files that {@link #publish} replaces. */
  void prepare(ClientLogin login) {
    if (!isEnabled) {
      return;
    }
    try {
      Files.createDirectories(properties.toAbsolutePath().resolveSibling(""));
      write(properties, login.properties());
      write(environment, login.environment(caCertificates));
      write(kcat, KcatConfig.of(login, caCertificates));
      if (login.trusted().isPresent()) {
        write(caCertificates, login.trusted().get());
      }
    } catch (IOException e) {
      throw new CommandException(
          ("cannot write the client files: %s%nChoose a different directory with --files,"
                  + " or print the password with --no-files.")
              .formatted(FailureText.message(e)));
    }
  }

  private void write(Path file, String text) throws IOException {
    Path temporary = temporary(file);
    Files.deleteIfExists(temporary);
    Files.createFile(temporary, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    Files.write(temporary, text.getBytes(UTF_8));
    prepared.add(file);
  }

  private static Path temporary(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }

  /** Returns whether an earlier command ended between {@link #prepare} and {@link #publish}. */
  boolean isUnpublished() {
    return isEnabled && Files.exists(temporary(properties)) && !Files.exists(properties);
  }

  void publish() throws IOException {
    for (Path file : prepared) {
      Files.move(temporary(file), file, StandardCopyOption.ATOMIC_MOVE);
      published.add(file);
    }
    prepared.clear();
  }

  /** Keeps the temporary files, and returns the temporary properties file, if any. */
  Optional<Path> keepPrepared() {
    prepared.clear();
    return isEnabled ? Optional.of(temporary(properties)) : Optional.empty();
  }

  /** Deletes the temporary files that were not published. */
  @Override
  public void close() throws IOException {
    for (Path file : prepared) {
      Files.deleteIfExists(temporary(file));
    }
  }
}

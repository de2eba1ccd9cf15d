package io.dure.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.terminal.CommandException;
import io.dure.pki.ClientLogin;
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

/**
 * The files by which programs connect as one user: {@code NAME.properties} for Kafka's clients and
 * tools, {@code NAME.env} for programs that take their settings from the environment, and {@code
 * NAME-ca.pem} with the authorities that these trust. Only their owner can read them.
 */
final class ClientFiles implements AutoCloseable {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private final boolean isWanted;
  private final List<Path> prepared = new ArrayList<>();
  private final Path properties;
  private final Path environment;
  private final Path authorities;

  /**
   * @param isWanted whether to write any
   */
  ClientFiles(boolean isWanted, Path folder, String user) {
    this.isWanted = isWanted;
    String name = user.replaceAll("[^\\w.@-]", "_").replaceFirst("^\\.", "_");
    properties = folder.resolve(name + ".properties");
    environment = folder.resolve(name + ".env");
    authorities = folder.resolve(name + "-ca.pem");
  }

  boolean isWanted() {
    return isWanted;
  }

  Path properties() {
    return properties;
  }

  Path environment() {
    return environment;
  }

  /** Returns whether a file is the one for Kafka's clients, and written. */
  boolean isOne(Path file) {
    return isWanted
        && file.toAbsolutePath().normalize().equals(properties.toAbsolutePath().normalize());
  }

  /** Fails if one of the files is there already: it may be somebody else's. */
  void requireAbsent() {
    for (Path file : List.of(properties, environment, authorities)) {
      if (isWanted && Files.exists(file)) {
        throw new CommandException(
            "%s is there already%nMove it away, or name another folder for the client files with --files."
                .formatted(file));
      }
    }
  }

  /** Writes the files under names of their own, beside those that {@link #publish} replaces. */
  void prepare(ClientLogin login) {
    if (!isWanted) {
      return;
    }
    try {
      Files.createDirectories(properties.toAbsolutePath().resolveSibling(""));
      write(properties, login.properties());
      write(environment, login.environment(authorities));
      if (login.trusted().isPresent()) {
        write(authorities, login.trusted().get());
      }
    } catch (IOException e) {
      throw new CommandException(
          "the client files cannot be written: %s%nName a folder for them with --files, or print the password with --no-files."
              .formatted(e));
    }
  }

  private void write(Path file, String text) throws IOException {
    Path fresh = fresh(file);
    Files.deleteIfExists(fresh);
    Files.createFile(fresh, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    Files.write(fresh, text.getBytes(UTF_8));
    prepared.add(file);
  }

  private static Path fresh(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }

  void publish() throws IOException {
    for (Path file : prepared) {
      Files.move(fresh(file), file, StandardCopyOption.ATOMIC_MOVE);
    }
    prepared.clear();
  }

  /** Leaves the prepared files where they are. Returns the one for Kafka's clients, if any. */
  Optional<Path> keepPrepared() {
    prepared.clear();
    return isWanted ? Optional.of(fresh(properties)) : Optional.empty();
  }

  /** Deletes what was prepared and not published. */
  @Override
  public void close() throws IOException {
    for (Path file : prepared) {
      Files.deleteIfExists(fresh(file));
    }
  }
}

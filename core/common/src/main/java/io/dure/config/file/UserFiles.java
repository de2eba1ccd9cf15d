package io.dure.config.file;

import static java.nio.file.attribute.PosixFilePermissions.asFileAttribute;
import static java.nio.file.attribute.PosixFilePermissions.fromString;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** Locates and writes the files that commands and brokers keep for the current user. */
public final class UserFiles {
  /** The variable that names the directory of {@link #directoryRecords}, or is {@code off}. */
  public static final String DIRECTORY_RECORDS = "DURE_DIRECTORY_RECORDS";

  private UserFiles() {}

  /** Returns where brokers record the use of their data directories, unless that is disabled. */
  public static Optional<Path> directoryRecords(Map<String, String> environment) {
    return switch (environment.getOrDefault(DIRECTORY_RECORDS, "")) {
      case "off" -> Optional.empty();
      // The JDK reports an unknown home directory as "?".
      case "" ->
          Optional.of(stateDirectory(environment).resolve("directories")).filter(Path::isAbsolute);
      case String given -> Optional.of(Path.of(given));
    };
  }

  /** Returns {@code $XDG_CONFIG_HOME/dure}, or {@code ~/.config/dure}. */
  public static Path configDirectory(Map<String, String> environment) {
    return directory(environment, "XDG_CONFIG_HOME", ".config");
  }

  /** Returns {@code $XDG_STATE_HOME/dure}, or {@code ~/.local/state/dure}. */
  public static Path stateDirectory(Map<String, String> environment) {
    return directory(environment, "XDG_STATE_HOME", ".local/state");
  }

  private static Path directory(Map<String, String> environment, String variable, String inHome) {
    // The XDG specification requires a relative path to be ignored.
    Path given = Path.of(environment.getOrDefault(variable, ""));
    String home = environment.getOrDefault("HOME", "");
    Path base =
        given.isAbsolute()
            ? given
            : Path.of(home.isEmpty() ? System.getProperty("user.home", "") : home, inHome);
    return base.resolve("dure");
  }

  /**
   * Replaces a properties file atomically, creating its directory if necessary. Only the owner can
   * access the file.
   */
  public static void write(Path file, Map<String, String> values) throws IOException {
    var properties = new Properties();
    values.forEach(properties::setProperty);
    var text = new StringWriter();
    properties.store(text, null);
    Path directory = file.toAbsolutePath().resolveSibling("");
    Files.createDirectories(directory, mode(file, "rwx------"));
    Path temporary = Files.createTempFile(directory, ".", ".new", mode(file, "rw-------"));
    try {
      try (var out = new FileOutputStream(temporary.toFile())) {
        out.write(text.toString().getBytes(StandardCharsets.UTF_8));
        out.getFD().sync();
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private static FileAttribute<?>[] mode(Path file, String permissions) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {asFileAttribute(fromString(permissions))}
        : new FileAttribute<?>[0];
  }
}

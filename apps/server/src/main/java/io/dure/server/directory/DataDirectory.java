package io.dure.server.directory;

import io.dure.base.Disk;
import io.dure.config.ConfigException;
import io.dure.pki.AdminFiles;
import io.dure.pki.PrivateFiles;
import io.dure.pki.SecurityDirectory;
import io.dure.text.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Determines which broker a data directory belongs to, before anything is written to it. */
public final class DataDirectory {
  /**
   * Entries allowed in an unused directory. They are created by the file system, by a first startup
   * that was interrupted or has just created a secure cluster, and by {@code dure up}.
   */
  private static final Set<String> ALLOWED_IN_UNUSED =
      Set.of(
          "lost+found",
          MetaProperties.TEMP_NAME,
          "local",
          SecurityDirectory.NAME,
          AdminFiles.DIRECTORY);

  /** A directory that a broker has used contains at least one of these entries. */
  private static final Set<String> BROKER_ENTRIES =
      Set.of("replica-states", "__cluster_metadata-0");

  private static final int MAX_NAMES_SHOWN = 3;

  private DataDirectory() {}

  /**
   * Returns the identity stored in the directory, or empty if the directory is unused.
   *
   * @param path the path of the directory, for messages
   * @throws ConfigException if the directory belongs to another program, has an unsupported format,
   *     or is damaged
   */
  public static Optional<MetaProperties> owner(Disk disk, String path) throws ConfigException {
    Optional<MetaProperties> found = MetaProperties.read(disk, path);
    if (found.isPresent()) {
      return found;
    }
    List<String> others =
        disk.list("").stream()
            .filter(name -> !name.startsWith(".") && !ALLOWED_IN_UNUSED.contains(name))
            .toList();
    if (others.stream().anyMatch(BROKER_ENTRIES::contains)) {
      throw new ConfigException(
          ("the data directory %s contains broker data, but %s, which identifies the broker,"
                  + " is missing; restore that file, or choose another directory with --data")
              .formatted(path, MetaProperties.NAME));
    }
    if (!others.isEmpty()) {
      throw new ConfigException(
          ("%s is not a Dure data directory: it contains %s; choose an empty or new directory"
                  + " with --data")
              .formatted(path, summary(others)));
    }
    return Optional.empty();
  }

  /** Keeps other users from reading the records. The directory must be known to be a broker's. */
  public static void makePrivate(Path directory) throws ConfigException {
    try {
      PrivateFiles.restrict(directory);
    } catch (IOException e) {
      throw new ConfigException(
          "cannot set the mode of the data directory to 700: " + ErrorText.of(e));
    }
  }

  private static String summary(List<String> names) {
    String first = names.stream().limit(MAX_NAMES_SHOWN).collect(Collectors.joining(", "));
    int more = names.size() - MAX_NAMES_SHOWN;
    return more > 0 ? first + " and " + more + " more" : first;
  }
}

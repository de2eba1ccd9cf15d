package io.dure.server.directory;

import io.dure.base.Disk;
import io.dure.config.ConfigException;
import io.dure.pki.AdminFiles;
import io.dure.pki.SecurityFolder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds out to which broker a data folder belongs, before anything is written to it. */
public final class DataFolder {
  /**
   * Names that may be in an unused folder: from the file system, from a first start that was
   * interrupted or has just made a secure cluster, and from {@code dure up}.
   */
  private static final Set<String> ALLOWED_IN_UNUSED =
      Set.of("lost+found", MetaProperties.FRESH, "local", SecurityFolder.NAME, AdminFiles.FOLDER);

  /** A folder in which a broker has run has one of these. */
  private static final Set<String> OURS = Set.of("replica-states", "__cluster_metadata-0");

  private static final int SHOWN = 3;

  private DataFolder() {}

  /**
   * Returns the identity stored in the folder; empty if the folder is unused.
   *
   * @param path of the folder, for messages
   * @throws ConfigException if the folder belongs to another program, has another format, or is
   *     damaged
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
    if (others.stream().anyMatch(OURS::contains)) {
      throw new ConfigException(
          "the data folder %s has a node's data but no %s, which says whose they are; bring that file back, or choose another folder with --data"
              .formatted(path, MetaProperties.NAME));
    }
    if (!others.isEmpty()) {
      throw new ConfigException(
          "%s is no data folder of Dure's: it holds %s; choose an empty folder, or one that is not there yet, with --data"
              .formatted(path, summary(others)));
    }
    return Optional.empty();
  }

  private static String summary(List<String> names) {
    String first = names.stream().limit(SHOWN).collect(Collectors.joining(", "));
    int more = names.size() - SHOWN;
    return more > 0 ? first + " and " + more + " more" : first;
  }
}

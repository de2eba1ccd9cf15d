package io.dure.server.directory;

import static io.dure.text.ProgramName.DURE;

import io.dure.text.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Recognizes the data of {@code dure up}, which a user may expect a new broker to serve. */
public final class LocalClusterData {
  private static final String DEFAULT_SUBDIRECTORY = "local";

  private LocalClusterData() {}

  /** Returns a warning if a new broker is created in or next to the data of {@code dure up}. */
  public static Optional<String> warning(Path directory) {
    if (Files.exists(directory.resolve(MetaProperties.NAME))) {
      return Optional.empty();
    }
    return Stream.of(directory, directory.resolve(DEFAULT_SUBDIRECTORY))
        .filter(it -> Files.exists(it.resolve("node-1").resolve(MetaProperties.NAME)))
        .findFirst()
        .map(cluster ->
            ("%1$s contains a cluster of %2$s up, whose data this new broker does not use; to"
                    + " start that cluster, run %2$s up --data %3$s")
                .formatted(cluster, DURE, ShellWord.quote(cluster.toString())));
  }
}

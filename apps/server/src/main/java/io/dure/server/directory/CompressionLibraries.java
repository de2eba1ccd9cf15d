package io.dure.server.directory;

import io.dure.config.ConfigException;
import io.dure.runtime.storage.PinnedDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Loads the native code of zstd and snappy at startup. They would otherwise unpack it on first use,
 * where a failure is indistinguishable from a corrupt batch. lz4 falls back to Java code. The
 * libraries are dependencies of other modules, hence the reflection.
 */
public final class CompressionLibraries {
  private static final String SNAPPY_DIRECTORY = "org.xerial.snappy.tempdir";

  private CompressionLibraries() {}

  /** Unpacks the code in the temporary directory or, if that fails, in the data directory. */
  public static void load(PinnedDirectory data) throws ConfigException {
    String temporary = System.getProperty("ZstdTempFolder", System.getProperty("java.io.tmpdir"));
    List<String> failures = new ArrayList<>();
    for (Path parent : List.of(Path.of(temporary), data.access())) {
      try {
        loadIn(Files.createTempDirectory(parent, ".native"));
        return;
      } catch (IOException | ReflectiveOperationException | LinkageError e) {
        String cause = Objects.requireNonNullElse(e.getCause(), e).toString();
        failures.add("in " + parent + ": " + cause.lines().findFirst().orElse(""));
      }
    }
    throw new ConfigException(
        ("cannot load the compression libraries (%s); set -Djava.io.tmpdir in DURE_JVM_OPTS to a"
                + " writable directory that is not mounted with noexec")
            .formatted(PinnedDirectory.withLocations(String.join("; ", failures))));
  }

  /** Loads zstd first, because snappy allows no second attempt. Deletes the directory. */
  private static void loadIn(Path directory) throws IOException, ReflectiveOperationException {
    try {
      Class.forName("com.github.luben.zstd.util.Native")
          .getMethod("load", File.class)
          .invoke(null, directory.toFile());
      System.getProperties().putIfAbsent(SNAPPY_DIRECTORY, directory.toString());
      Class.forName("org.xerial.snappy.Snappy");
    } finally {
      // NFS keeps a loaded file, so a failure to delete is not an error.
      try (Stream<Path> files = Files.walk(directory)) {
        files.map(Path::toFile).toList().reversed().forEach(File::delete);
      }
    }
  }
}

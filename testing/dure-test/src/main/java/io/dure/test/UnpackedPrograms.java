package io.dure.test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The cache directory, which holds one unpacked runtime for each Dure build that this user's tests
 * have run.
 */
final class UnpackedPrograms {
  private static final Duration KEPT_UNUSED = Duration.ofDays(7);

  private final Path directory;

  UnpackedPrograms(Path directory) {
    this.directory = directory;
  }

  /** Marks a runtime as recently used, so that it is not deleted. */
  void markUsed(Path program) {
    try {
      Files.setLastModifiedTime(program, FileTime.from(Instant.now()));
    } catch (IOException readOnly) {
      // A read-only runtime cannot be deleted either.
    }
  }

  /** Deletes the runtimes that no test has used for a week, because each takes more than 100 MB. */
  void deleteUnused() throws IOException {
    FileTime cutoff = FileTime.from(Instant.now().minus(KEPT_UNUSED));
    List<Path> programs;
    try (Stream<Path> all = Files.list(directory)) {
      programs = all.filter(Files::isDirectory).toList();
    }
    for (Path program : programs) {
      if (Files.getLastModifiedTime(program).compareTo(cutoff) < 0) {
        delete(program);
      }
    }
  }

  private static void delete(Path program) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(program)) {
      files = all.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
  }
}

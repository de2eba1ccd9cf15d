package io.dure;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Limits the size of the product's files and packages. Split a file or a package by subject instead
 * of adding an exception.
 */
class SizeLimitsTest {
  private static final int MAX_LINES = 500;
  private static final int MAX_FILES = 35;

  /**
   * The files that exceeded the limit before it was enforced, with the size that they must not
   * exceed.
   */
  private static final Map<String, Integer> LONG_FILES =
      Map.of(
          "java/io/dure/log/PartitionLog.java", 625,
          "java/io/dure/replication/Replica.java", 590,
          "java/io/dure/log/segment/Segment.java", 540);

  @Test
  void onlyListedFilesExceedTheLineLimit() throws IOException {
    Map<String, Integer> tooLong = new TreeMap<>();
    for (Path file : sources()) {
      int lines = Files.readAllLines(file).size();
      if (lines > MAX_LINES) {
        tooLong.put(file.toString().replaceFirst(".*/src/main/", ""), lines);
      }
    }
    assertThat(tooLong).containsOnlyKeys(LONG_FILES.keySet());
    tooLong.forEach(
        (name, lines) -> assertThat(lines).as(name).isLessThanOrEqualTo(LONG_FILES.get(name)));
  }

  @Test
  void noPackageExceedsTheFileLimit() {
    Map<Path, Integer> packages = new TreeMap<>();
    sources().stream()
        .filter(file -> file.toString().endsWith(".java"))
        .forEach(file -> packages.merge(file.getParent(), 1, Integer::sum));
    assertThat(packages).isNotEmpty();
    packages.values().removeIf(files -> files <= MAX_FILES);
    assertThat(packages).isEmpty();
  }

  private static List<Path> sources() {
    return Repository.productFiles().stream()
        .filter(file -> file.toString().matches(".*\\.(java|js|css)"))
        .toList();
  }
}

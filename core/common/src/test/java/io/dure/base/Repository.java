package io.dure.base;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Locates the files of the checkout for tests that read the manual, scripts or sources. */
public final class Repository {
  /** The absolute path of the checkout, which contains the working directory. */
  public static final Path ROOT = findRoot();

  /** The directories that contain the product's modules. */
  private static final List<String> PRODUCT = List.of("core", "features", "apps");

  private Repository() {}

  /** Returns the file with a name that is relative to {@link #ROOT}. */
  public static Path file(String name) {
    return ROOT.resolve(name);
  }

  /** Returns the files below {@code src/main} in all modules of the product. */
  public static List<Path> productFiles() {
    return PRODUCT.stream()
        .flatMap(directory -> filesBelow(directory).stream())
        .filter(file -> ROOT.relativize(file).toString().contains("/src/main/"))
        .toList();
  }

  /** Returns the Java sources of all tests, including the simulator and the benchmarks. */
  public static List<Path> testSources() {
    return Stream.concat(PRODUCT.stream(), Stream.of("testing"))
        .flatMap(directory -> filesBelow(directory).stream())
        .filter(file -> file.toString().endsWith(".java"))
        .filter(file -> !isProduct(ROOT.relativize(file)))
        .toList();
  }

  /** Returns the sorted files below a directory of the checkout, except the output of builds. */
  public static List<Path> filesBelow(String directory) {
    return walk(file(directory)).toList();
  }

  private static boolean isProduct(Path name) {
    return PRODUCT.contains(name.getName(0).toString()) && name.toString().contains("/src/main/");
  }

  /** Does not enter the output of builds, which a concurrent build may be changing. */
  private static Stream<Path> walk(Path path) {
    if (!Files.isDirectory(path)) {
      return Stream.of(path);
    }
    if (path.endsWith("target") || path.endsWith("node_modules")) {
      return Stream.of();
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries.sorted().toList().stream().flatMap(Repository::walk);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path findRoot() {
    Path start = Path.of("").toAbsolutePath();
    for (Path each = start; each != null; each = each.getParent()) {
      if (Files.isRegularFile(each.resolve("ARCHITECTURE.md"))) {
        return each;
      }
    }
    throw new IllegalStateException(start + " is not in a checkout of Dure");
  }
}

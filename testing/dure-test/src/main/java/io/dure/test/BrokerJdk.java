package io.dure.test;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a JDK for Dure's jars, which require a newer Java version than this library. */
final class BrokerJdk {
  private static final int MIN_VERSION = 25;
  private static final String VARIABLE = "DURE_JAVA_HOME";
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"?(\\d{1,4})");

  /** The location of a JDK's home in an installed directory: Linux, macOS and Homebrew. */
  private static final List<String> LAYOUTS =
      List.of("", "Contents/Home", "libexec/openjdk.jdk/Contents/Home");

  private BrokerJdk() {}

  /** Returns the {@code java} program. */
  static Path find() {
    String user = System.getProperty("user.home");
    return find(
        System.getenv(),
        Path.of(System.getProperty("java.home")),
        List.of(
            Path.of("/usr/lib/jvm"),
            Path.of("/opt/java"),
            Path.of(user, ".sdkman/candidates/java"),
            Path.of(user, "Library/Java/JavaVirtualMachines"),
            Path.of("/Library/Java/JavaVirtualMachines"),
            Path.of("/opt/homebrew/opt"),
            Path.of("/usr/local/opt")));
  }

  /**
   * Returns the {@code java} program of the first suitable JDK.
   *
   * @param own the JDK that runs the tests
   * @param parents the directories in which JDKs are installed
   */
  static Path find(Map<String, String> environment, Path own, List<Path> parents) {
    String chosen = environment.getOrDefault(VARIABLE, "");
    if (!chosen.isEmpty()) {
      if (!isSuitable(Path.of(chosen))) {
        throw new IllegalStateException(
            VARIABLE + "=" + chosen + " is not a JDK " + MIN_VERSION + " or later.");
      }
      return java(Path.of(chosen));
    }
    List<Path> homes = new ArrayList<>(List.of(own));
    if (environment.containsKey("JAVA_HOME")) {
      homes.add(Path.of(environment.get("JAVA_HOME")));
    }
    for (String directory : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      homes.addAll(homeOf(Path.of(directory, "java")));
    }
    return Stream.concat(homes.stream(), parents.stream().flatMap(each -> homesIn(each).stream()))
        .filter(BrokerJdk::isSuitable)
        .findFirst()
        .map(BrokerJdk::java)
        .orElseThrow(() ->
            new IllegalStateException(
                "Dure's brokers require JDK "
                    + MIN_VERSION
                    + " or later, but none was found. Install one, or set "
                    + VARIABLE
                    + " to an existing one."));
  }

  private static List<Path> homeOf(Path java) {
    try {
      return List.of(java.toRealPath().resolveSibling("..").normalize());
    } catch (IOException missing) {
      return List.of();
    }
  }

  private static List<Path> homesIn(Path parent) {
    try (Stream<Path> installed = Files.list(parent)) {
      return installed.sorted().flatMap(each -> LAYOUTS.stream().map(each::resolve)).toList();
    } catch (IOException missing) {
      return List.of();
    }
  }

  private static boolean isSuitable(Path home) {
    try {
      Matcher version =
          VERSION.matcher(Files.readString(home.resolve("release"), StandardCharsets.ISO_8859_1));
      return version.find()
          && Integer.parseInt(version.group(1)) >= MIN_VERSION
          && Files.isExecutable(java(home));
    } catch (IOException noJdk) {
      return false;
    }
  }

  private static Path java(Path home) {
    return home.resolve("bin").resolve("java");
  }
}

package io.dure.it;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that start the broker and the command line. {@code ./dev it} passes the packaged
 * program with its start-up caches, with the flags of {@code ./dure}. Without it, for example in an
 * editor, the classes under test are started, which takes three times as long.
 */
final class Launcher {
  private Launcher() {}

  /** Returns the command that starts a broker, to which arguments can be added. */
  static List<String> broker() {
    List<String> command = new ArrayList<>(of("dure.it.broker", "io.dure.server.Main", "-Xmx256m"));
    // A test's broker lives for seconds: optimizing compilation would only compete with the test.
    command.addAll(
        1,
        List.of(
            "-XX:TieredStopAtLevel=1", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining"));
    return command;
  }

  /** Returns the command that starts the command line, to which arguments can be added. */
  static List<String> command() {
    return of("dure.it.command", "io.dure.cli.Main");
  }

  private static List<String> of(String property, String main, String... flags) {
    String told = System.getProperty(property, "");
    return told.isBlank() ? fromClasses(main, flags) : List.of(told.split("\\|"));
  }

  /** Returns the command that starts a class from the tests' class path. */
  static List<String> fromClasses(String main, String... flags) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED"));
    command.addAll(List.of(flags));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
    return command;
  }
}

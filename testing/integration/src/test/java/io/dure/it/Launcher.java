package io.dure.it;

import io.dure.s3.S3Server;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that start the broker and the CLI. {@code ./dev it} passes the packaged build with
 * its startup caches and the JVM flags of {@code ./dure}. Otherwise, for example in an IDE, the
 * compiled classes are started directly, which takes three times as long.
 */
final class Launcher {
  private Launcher() {}

  /** Returns the command that starts a broker. Arguments can be appended. */
  static List<String> broker() {
    List<String> command = new ArrayList<>(of("dure.it.broker", "io.dure.server.Main", "-Xmx256m"));
    // Test brokers run for only seconds, so the optimizing compiler would only compete with the
    // test for CPU.
    command.addAll(
        1,
        List.of(
            "-XX:TieredStopAtLevel=1", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining"));
    S3Server.PROPERTIES.forEach((key, value) -> command.add(1, "-D" + key + "=" + value));
    command.addAll(BrokerLoops.arguments());
    return command;
  }

  /** Returns the command that starts the CLI. Arguments can be appended. */
  static List<String> command() {
    return of("dure.it.command", "io.dure.cli.Main");
  }

  private static List<String> of(String property, String main, String... flags) {
    String configured = System.getProperty(property, "");
    return configured.isBlank() ? fromClasses(main, flags) : List.of(configured.split("\\|"));
  }

  /** Returns the command that starts a class from the test class path. */
  static List<String> fromClasses(String main, String... flags) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--enable-native-access=ALL-UNNAMED"));
    command.addAll(List.of(flags));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
    return command;
  }
}

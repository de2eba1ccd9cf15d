package io.dure.cli.local;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command that starts a broker. The options of {@code dure start} are appended to it. */
public final class BrokerProgram {
  private static final List<String> JVM_FLAGS =
      List.of("-XX:+ExitOnOutOfMemoryError", "--enable-native-access=ALL-UNNAMED");

  private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use\\w+GC\\b");

  private BrokerProgram() {}

  /**
   * Returns the launcher script that started this process. Without one, as under {@code java -jar},
   * returns a command with the JDK and the class path of this process.
   */
  static List<String> of(Map<String, String> environment) {
    String launcher = environment.get("DURE_LAUNCHER");
    return launcher != null ? List.of(launcher, "start") : java(environment, "io.dure.server.Main");
  }

  /** Like {@link #of}, but returns the command that runs the command line. */
  public static List<String> commandLine(Map<String, String> environment) {
    String launcher = environment.get("DURE_LAUNCHER");
    return launcher != null ? List.of(launcher) : java(environment, "io.dure.cli.Main");
  }

  private static List<String> java(Map<String, String> environment, String mainClass) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_FLAGS);
    String options = environment.getOrDefault("DURE_JVM_OPTS", "");
    // The JVM does not start with two collectors, and selects G1 on a large machine.
    if (Runtime.getRuntime().availableProcessors() < 4 && !COLLECTOR.matcher(options).find()) {
      command.add("-XX:+UseSerialGC");
    }
    Stream.of(options.split("\\s+", -1)).filter(option -> !option.isEmpty()).forEach(command::add);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
    return command;
  }
}

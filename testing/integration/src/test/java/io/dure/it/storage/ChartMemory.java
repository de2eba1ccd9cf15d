package io.dure.it.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The memory settings with which the chart starts a broker, from its own values and script. */
record ChartMemory(List<String> flags, List<String> arguments) {
  private static final Path CHART = Path.of("../../packaging/chart/dure");

  /**
   * @param kind "limits" or "requests"
   */
  static long bytesOf(String kind) throws IOException {
    return Long.parseLong(find("values.yaml", kind + ":.*?memory: (\\d+)Gi")) << 30;
  }

  /** Runs the lines of the container's script that concern memory. */
  static ChartMemory in(Map<String, String> environment) throws IOException {
    String script =
        find("templates/brokers.yaml", "(# Without a limit.*?)\\{\\{- if")
            .replaceAll(
                "\\{\\{ .Values.heapPercent.*?}}", find("values.yaml", "heapPercent: (\\d+)"));
    var shell = new ProcessBuilder("/bin/sh", "-c", script + "echo $DURE_JVM_OPTS; echo $*");
    shell.environment().clear();
    shell.environment().putAll(environment);
    try (var lines = shell.redirectErrorStream(true).start().inputReader(StandardCharsets.UTF_8)) {
      return new ChartMemory(words(lines.readLine()), words(lines.readLine()));
    }
  }

  private static List<String> words(String line) {
    return line.isEmpty() ? List.of() : List.of(line.split(" "));
  }

  private static String find(String file, String pattern) throws IOException {
    return Pattern.compile(pattern, Pattern.DOTALL)
        .matcher(Files.readString(CHART.resolve(file)))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}

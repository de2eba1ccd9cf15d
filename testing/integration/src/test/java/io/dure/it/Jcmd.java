package io.dure.it;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Runs diagnostic commands in another JVM with the JDK's {@code jcmd}. Stateless. */
final class Jcmd {
  private Jcmd() {}

  /**
   * Returns the output of the command.
   *
   * @throws IOException if the command fails, for example because the process has exited
   */
  static String run(long pid, String command) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process process =
        new ProcessBuilder(jcmd, Long.toString(pid), command).redirectErrorStream(true).start();
    try (var reader = process.inputReader(StandardCharsets.UTF_8)) {
      String output = reader.readAllAsString();
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException("jcmd %d %s failed: %s".formatted(pid, command, output));
      }
      return output;
    }
  }
}

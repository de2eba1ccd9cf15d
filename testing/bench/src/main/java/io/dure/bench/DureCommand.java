package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs a {@code dure} command against a cluster. */
final class DureCommand {
  private DureCommand() {}

  /** Waits for the command, and throws if it fails. */
  static void run(Cluster cluster, String group, String... arguments)
      throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of(System.getenv("DURE_HOME") + "/dure", group));
    command.addAll(List.of(arguments));
    command.addAll(List.of("-b", cluster.bootstrap()));
    Path log = cluster.directory().resolve("command.log");
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    if (builder.redirectOutput(log.toFile()).start().waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " failed:\n" + Files.readString(log));
    }
  }
}

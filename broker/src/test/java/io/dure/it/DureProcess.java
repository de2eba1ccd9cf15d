package io.dure.it;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs {@code dure} commands in processes of their own. */
final class DureProcess {
  private static final long WAIT_S = 90;

  record Said(int status, String out, String errors) {}

  private DureProcess() {}

  /**
   * @param input the standard input of the command
   */
  static Said run(String bootstrap, String input, String... args) throws Exception {
    List<String> patient = new ArrayList<>(List.of(args));
    patient.addAll(List.of("--timeout", "25000"));
    return runAsTyped(bootstrap, input, patient.toArray(String[]::new));
  }

  /** As {@link #run}, with the timeouts that people get. */
  static Said runAsTyped(String bootstrap, String input, String... args) throws Exception {
    return runIn(Path.of(""), bootstrap, input, args);
  }

  /** As {@link #runAsTyped}, in a folder, where commands may find a client file. */
  static Said runIn(Path folder, String bootstrap, String input, String... args) throws Exception {
    List<String> command = new ArrayList<>(Launcher.command());
    command.addAll(List.of(args));
    command.addAll(List.of("-b", bootstrap));
    Process process =
        new ProcessBuilder(command).directory(folder.toAbsolutePath().toFile()).start();
    try (var in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException closedEarly) {
      // A command that does not read its input may have ended already.
    }
    return ended(process, String.join(" ", args), WAIT_S);
  }

  /** Waits until the process ends, with a time limit, and reads both of its output streams. */
  static Said ended(Process process, String what, long withinS) throws InterruptedException {
    var out = CompletableFuture.supplyAsync(() -> textOf(process.getInputStream()));
    var errors = CompletableFuture.supplyAsync(() -> textOf(process.getErrorStream()));
    boolean over = process.waitFor(withinS, TimeUnit.SECONDS);
    if (!over) {
      process
          .toHandle()
          .destroyForcibly(); // Process.destroyForcibly would close the streams that are being read
      throw new AssertionError(what + " does not end; it said " + out.join() + errors.join());
    }
    return new Said(process.exitValue(), out.join(), errors.join());
  }

  private static String textOf(InputStream stream) {
    try {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

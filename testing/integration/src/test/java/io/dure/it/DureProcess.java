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

/** Runs {@code dure} commands in separate processes. */
final class DureProcess {
  private static final long WAIT_S = 90;

  record Result(int status, String out, String errors) {}

  private DureProcess() {}

  /**
   * @param input the standard input of the command
   */
  static Result run(String bootstrap, String input, String... args) throws Exception {
    List<String> withTimeout = new ArrayList<>(List.of(args));
    withTimeout.addAll(List.of("--timeout", "25000"));
    return runWithDefaultTimeout(bootstrap, input, withTimeout.toArray(String[]::new));
  }

  /** Like {@link #run}, but with the default timeouts. */
  static Result runWithDefaultTimeout(String bootstrap, String input, String... args)
      throws Exception {
    return runIn(Path.of(""), bootstrap, input, args);
  }

  /**
   * Like {@link #runWithDefaultTimeout}, but in the given working directory, where commands may
   * find a client file.
   */
  static Result runIn(Path directory, String bootstrap, String input, String... args)
      throws Exception {
    List<String> command = new ArrayList<>(Launcher.command());
    command.addAll(List.of(args));
    command.addAll(List.of("-b", bootstrap));
    var builder = new ProcessBuilder(command).directory(directory.toAbsolutePath().toFile());
    builder.environment().put("XDG_STATE_HOME", Path.of("target").toAbsolutePath().toString());
    Process process = builder.start();
    try (var in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException closedEarly) {
      // A command that does not read its input may have already exited.
    }
    return awaitResult(process, String.join(" ", args), WAIT_S);
  }

  /**
   * Waits with a timeout for the process to exit, and reads its standard output and standard error.
   */
  static Result awaitResult(Process process, String what, long withinS)
      throws InterruptedException {
    var out =
        CompletableFuture.supplyAsync(
            () -> textOf(process.getInputStream()), task -> Thread.ofPlatform().start(task));
    var errors =
        CompletableFuture.supplyAsync(
            () -> textOf(process.getErrorStream()), task -> Thread.ofPlatform().start(task));
    boolean over = process.waitFor(withinS, TimeUnit.SECONDS);
    if (!over) {
      process
          .toHandle()
          .destroyForcibly(); // Process.destroyForcibly would close the streams that are being read
      throw new AssertionError(what + " did not exit; output: " + out.join() + errors.join());
    }
    return new Result(process.exitValue(), out.join(), errors.join());
  }

  private static String textOf(InputStream stream) {
    try {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

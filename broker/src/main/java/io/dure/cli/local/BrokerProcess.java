package io.dure.cli.local;

import io.dure.base.ShellWord;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.PrivateFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * A broker that runs as a child process, started with {@code ./dure start}. The launcher replaces
 * its shell with the JVM, so signals reach the broker. Not thread-safe.
 */
public final class BrokerProcess {
  private final int node;
  private final List<String> command;
  private final Path log;
  private final Process process;
  private final CompletableFuture<String> ready = new CompletableFuture<>();

  private BrokerProcess(int node, List<String> command, Path log, Process process) {
    this.node = node;
    this.command = command;
    this.log = log;
    this.process = process;
  }

  /**
   * The startup options of a broker.
   *
   * @param console the console address as HOST:PORT, or {@code off}
   */
  public record Plan(int node, String listen, Path data, List<String> membership, String console) {
    public Plan {
      membership = List.copyOf(membership);
    }
  }

  /**
   * Starts the process without waiting for it. Its log is appended to {@code log}.
   *
   * @param launcher the {@code ./dure} script
   */
  static BrokerProcess start(Path launcher, Plan plan, Path log) {
    List<String> command =
        new ArrayList<>(
            List.of(
                launcher.toString(),
                "start",
                "--node",
                String.valueOf(plan.node()),
                "--listen",
                plan.listen(),
                "--data",
                plan.data().toAbsolutePath().toString(),
                "--console",
                plan.console()));
    command.addAll(plan.membership());
    try {
      PrivateFiles.createDirectory(plan.data());
      Process process =
          new ProcessBuilder(command)
              .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
      process.getOutputStream().close();
      var broker = new BrokerProcess(plan.node(), List.copyOf(command), log, process);
      Thread.ofVirtual().name("broker-" + plan.node() + "-output").start(broker::watchOutput);
      return broker;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "could not start broker " + plan.node() + ": " + e.getMessage(), e);
    }
  }

  /** Returns the path of the script that runs this command. */
  static Path launcher() {
    String script = System.getenv("DURE_LAUNCHER");
    if (script == null) {
      throw new CommandException(
          "this command must be run with the dure script, not with java -jar, because it"
              + " starts brokers");
    }
    return Path.of(script);
  }

  private void watchOutput() {
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("ready ")) {
          ready.complete(line);
        }
      }
    } catch (IOException closed) {
      // The process has exited, which is reported below.
    }
    ready.completeExceptionally(
        new CommandException("broker " + node + " exited before it was ready" + logTail()));
  }

  private String logTail() {
    try {
      List<String> lines = Files.readAllLines(log);
      List<String> last = lines.subList(Math.max(0, lines.size() - 15), lines.size());
      return "; its log ("
          + log
          + ") ends with:"
          + System.lineSeparator()
          + String.join(System.lineSeparator(), last);
    } catch (IOException e) {
      return "; see " + log;
    }
  }

  /** Waits until the broker reports that it is ready. */
  public void awaitReady(long timeoutMs) throws InterruptedException {
    try {
      ready.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable ended = e.getCause() == null ? e : e.getCause();
      throw new CommandException(String.valueOf(ended.getMessage()));
    } catch (TimeoutException e) {
      throw new CommandException(
          "broker " + node + " was not ready within " + timeoutMs + " ms" + logTail());
    }
  }

  /** Returns the console address of a ready broker, or {@code off} if the console is disabled. */
  public String console() {
    return ready.join().replaceFirst(".*console=(\\S+).*", "$1");
  }

  /** Returns the broker's command line, shell-quoted and independent of the working directory. */
  public String command() {
    return command.stream().map(ShellWord::quote).collect(Collectors.joining(" "));
  }

  public int node() {
    return node;
  }

  public long pid() {
    return process.pid();
  }

  public boolean alive() {
    return process.isAlive();
  }

  /** Sends SIGTERM, which makes the broker transfer its leaderships and exit. */
  public void stop() {
    process.destroy();
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void kill() throws InterruptedException {
    process.destroyForcibly();
    process.waitFor();
  }

  /** Sends SIGSTOP. The process keeps its connections open but sends nothing. */
  public void freeze() throws InterruptedException {
    signal("STOP");
  }

  /** Sends SIGCONT. */
  public void thaw() throws InterruptedException {
    signal("CONT");
  }

  /** Waits for the process to exit. Returns false on timeout. */
  public boolean awaitExit(long timeoutMs) throws InterruptedException {
    return process.waitFor(timeoutMs, TimeUnit.MILLISECONDS);
  }

  public int exitStatus() {
    return process.exitValue();
  }

  private void signal(String name) throws InterruptedException {
    try {
      int status =
          new ProcessBuilder("kill", "-" + name, String.valueOf(pid()))
              .inheritIO()
              .start()
              .waitFor();
      if (status != 0) {
        throw new CommandException("could not send SIG" + name + " to broker " + node);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("could not run kill", e);
    }
  }
}

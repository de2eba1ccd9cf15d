package io.dure.cli.local;

import io.dure.cli.terminal.CommandException;
import io.dure.config.Settings;
import io.dure.config.ValueType;
import io.dure.config.file.UserFiles;
import io.dure.pki.PrivateFiles;
import io.dure.text.ShellWord;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A broker that runs as a child process, started with {@code ./dure start}. The launcher replaces
 * its shell with the JVM, so signals reach the broker. Not thread-safe.
 */
public final class BrokerProcess {
  private static final int LOG_TAIL_LINES = 15;
  private static final int MAX_LOG_BYTES = 1 << 18;

  private final Plan plan;
  private final List<String> command;
  private final Path log;

  /** The size of the log file before this process started. */
  private final long logStart;

  private final Process process;

  /** The line that the broker prints when it is ready, or empty if it exits first. */
  private final CompletableFuture<Optional<String>> ready = new CompletableFuture<>();

  private BrokerProcess(Plan plan, List<String> command, Path log) throws IOException {
    this.plan = plan;
    this.command = List.copyOf(command);
    this.log = log;
    this.logStart = log.toFile().length();
    var builder = new ProcessBuilder(command);
    // The brokers share one parent directory, and deleting it is the way to start afresh.
    builder.environment().put(UserFiles.DIRECTORY_RECORDS, "off");
    this.process = builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
  }

  /**
   * The startup options of a broker.
   *
   * @param options further options of {@code dure start}
   * @param console the console address as HOST:PORT, or {@code off}
   */
  public record Plan(int node, String listen, Path data, List<String> options, String console) {
    public Plan {
      options = List.copyOf(options);
    }
  }

  /**
   * Starts the process without waiting for it. Its log is appended to {@code log}.
   *
   * @param program see {@link BrokerProgram}
   */
  static BrokerProcess start(List<String> program, Plan plan, Path log) {
    List<String> command = new ArrayList<>(program);
    command.addAll(
        List.of(
            "--node",
            String.valueOf(plan.node()),
            "--listen",
            plan.listen(),
            "--data",
            plan.data().toAbsolutePath().toString(),
            "--console",
            plan.console()));
    command.addAll(plan.options());
    try {
      PrivateFiles.createDirectory(plan.data());
      PrivateFiles.createFile(log);
      var broker = new BrokerProcess(plan, command, log);
      broker.process.getOutputStream().close();
      // A virtual thread would occupy a carrier while it waits for the pipe. With as many brokers
      // as processors, the next broker's output might then never be read.
      Thread.ofPlatform()
          .daemon()
          .name("broker-" + plan.node() + "-output")
          .start(broker::watchOutput);
      return broker;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "could not start broker " + plan.node() + ": " + e.getMessage(), e);
    }
  }

  private void watchOutput() {
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("ready ")) {
          ready.complete(Optional.of(line));
        }
      }
    } catch (IOException closed) {
      // The process has exited, which is reported below.
    }
    ready.complete(Optional.empty());
  }

  /** Returns the end of this process's log, without the lines of earlier processes. */
  List<String> logLines() {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(Math.max(logStart, Files.size(log) - MAX_LOG_BYTES));
      return new String(in.readNBytes(MAX_LOG_BYTES), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  /** Returns a message with the problem and the last lines of the log. */
  String describe(String problem) {
    List<String> lines = logLines();
    List<String> last = lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size());
    return last.isEmpty()
        ? "broker %d %s; see %s".formatted(node(), problem, log)
        : "broker %d %s; its log (%s) ends with:%n%s"
            .formatted(node(), problem, log, String.join(System.lineSeparator(), last));
  }

  CommandException failure(String problem) {
    return new CommandException(describe(problem));
  }

  /** Waits until the broker reports that it is ready. */
  public void awaitReady(long timeoutMs) throws InterruptedException {
    awaitReadyOrExit(timeoutMs);
    boolean timedOut = !ready.isDone();
    requireNotFailed();
    if (timedOut) {
      throw failure("was not ready within " + timeoutMs + " ms");
    }
  }

  /** Waits until the broker is ready or has exited, or the timeout expires. */
  void awaitReadyOrExit(long timeoutMs) throws InterruptedException {
    try {
      ready.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException notYet) {
      // The caller checks the state.
    }
  }

  /** Throws if the broker exited before it was ready. */
  void requireNotFailed() {
    if (ready.isDone() && !wasReady()) {
      throw failure("exited before it was ready");
    }
  }

  /** Returns whether the broker has reported that it is ready, even if it has since exited. */
  boolean wasReady() {
    return ready.getNow(Optional.empty()).isPresent();
  }

  /** Returns the console address of a ready broker, or {@code off} if the console is disabled. */
  public String console() {
    return ready.join().orElseThrow().replaceFirst(".*console=(\\S+).*", "$1");
  }

  /** Returns the URL of a ready broker's schema registry, or empty if it is disabled. */
  Optional<String> registry() {
    return ready
        .join()
        .filter(line -> line.contains(" registry="))
        .map(line -> line.replaceFirst(".* registry=(\\S+).*", "$1"));
  }

  /** Returns the broker's command line, shell-quoted and independent of the working directory. */
  public String command() {
    return String.join(" ", command.stream().map(BrokerProcess::printable).toList());
  }

  /** Replaces the value of a secret setting with a variable, which the shell requires to be set. */
  private static String printable(String word) {
    String key = word.substring(0, Math.max(0, word.indexOf('='))).strip().toLowerCase(Locale.ROOT);
    boolean isSecret =
        Settings.ALL.stream()
            .anyMatch(it -> it.type().code() == ValueType.Code.PASSWORD && key.endsWith(it.key()));
    return isSecret
        ? "%s\"${%s:?}\""
            .formatted(
                ShellWord.join(List.of(key + "=")),
                key.toUpperCase(Locale.ROOT).replaceAll("\\W", "_"))
        : ShellWord.join(List.of(word));
  }

  public int node() {
    return plan.node();
  }

  Plan plan() {
    return plan;
  }

  Path log() {
    return log;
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
      // Every shell has a kill command, but not every system has the program.
      int status =
          new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid())
              .inheritIO()
              .start()
              .waitFor();
      if (status != 0) {
        throw new CommandException("could not send SIG" + name + " to broker " + node());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("could not run kill", e);
    }
  }
}

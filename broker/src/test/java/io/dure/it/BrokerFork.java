package io.dure.it;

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

/** A broker in a process of its own. Not thread-safe. */
public final class BrokerFork {
  private static final int READY_WITHIN_S = 120;

  private final List<String> command;
  private final Path log;
  private List<String> wrapper = List.of();
  private Process process;
  private CompletableFuture<String> ready = new CompletableFuture<>();

  private BrokerFork(List<String> command, Path log, Process process) {
    this.command = command;
    this.log = log;
    this.process = process;
  }

  public static BrokerFork start(int node, int port, Path folder, List<String> membership) {
    List<String> arguments = new ArrayList<>(List.of("--node", Integer.toString(node)));
    arguments.addAll(membership); // later arguments take precedence
    return start("node" + node, port, folder, arguments);
  }

  /** Starts a broker without a node id. {@code name} is the name of its folder. */
  static BrokerFork start(String name, int port, Path folder, List<String> arguments) {
    return start(List.of(), name, port, folder, arguments);
  }

  /** As above, with flags of the JVM. */
  static BrokerFork start(
      List<String> flags, String name, int port, Path folder, List<String> arguments) {
    List<String> command = new ArrayList<>(Launcher.broker());
    command.addAll(1, flags);
    command.addAll(List.of("--listen", "127.0.0.1:" + port));
    command.addAll(List.of("--data", folder.resolve(name).toString()));
    command.addAll(List.of("--console", "off"));
    command.addAll(arguments);
    Path log = folder.resolve(name + ".log");
    var fork = new BrokerFork(List.copyOf(command), log, launch(command, log));
    fork.watch();
    return fork;
  }

  private static Process launch(List<String> command, Path log) {
    try {
      return new ProcessBuilder(command)
          .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void watch() {
    CompletableFuture<String> of = ready;
    BufferedReader lines = process.inputReader();
    // Reading a pipe blocks the carrier thread of a virtual thread, and there are few of these.
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          lines.lines().filter(line -> line.startsWith("ready ")).forEach(of::complete);
          of.completeExceptionally(new AssertionError("the broker ended: " + lastWords()));
        });
  }

  public void awaitReady() {
    try {
      ready.get(READY_WITHIN_S, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError("not ready: " + lastWords(), e);
    }
  }

  /** Waits until the broker serves clients or ends; returns whether it serves. */
  boolean serves() throws Exception {
    try {
      ready.get(READY_WITHIN_S, TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException ended) {
      return false;
    }
  }

  /** Returns the node id that the broker reports. */
  int number() {
    awaitReady();
    return Integer.parseInt(ready.join().replaceFirst(".*node=(\\d+) .*", "$1"));
  }

  /** Returns the address of the broker's console, if it was started with one. */
  public String console() {
    awaitReady();
    return "http://" + ready.join().replaceFirst(".*console=", "");
  }

  /** Sends SIGSTOP: the process keeps its connections, but sends nothing. */
  public void freeze() throws IOException, InterruptedException {
    signal("STOP");
  }

  /** Sends SIGCONT: the process continues without knowing that it was frozen. */
  void wake() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String name) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  public String lastWords() {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
    } catch (IOException e) {
      return "no log";
    }
  }

  public void kill() throws InterruptedException {
    process
        .toHandle()
        .destroyForcibly(); // Process.destroyForcibly would close the stream that is being read
    process.waitFor();
  }

  /** Waits until the process ends by itself; returns the exit status. */
  int awaitEnd() throws InterruptedException {
    if (!process.waitFor(READY_WITHIN_S, TimeUnit.SECONDS)) {
      throw new AssertionError("it does not end: " + lastWords());
    }
    return process.exitValue();
  }

  public void restart() {
    restart(List.of());
  }

  /**
   * @param prefix a command that replaces itself by the broker's, from now on
   */
  void restartBy(List<String> prefix) {
    wrapper = prefix;
    restart();
  }

  /**
   * @param arguments for this run only; they take precedence
   */
  void restart(List<String> arguments) {
    List<String> all = new ArrayList<>(wrapper);
    all.addAll(command);
    all.addAll(arguments);
    ready = new CompletableFuture<>();
    process = launch(all, log);
    watch();
  }

  /** Stops the process with SIGTERM; returns the exit status, -1 if it had to be killed. */
  public int stop() throws InterruptedException {
    process.toHandle().destroy();
    if (!process.waitFor(10, TimeUnit.SECONDS)) {
      kill();
      return -1;
    }
    return process.exitValue();
  }
}

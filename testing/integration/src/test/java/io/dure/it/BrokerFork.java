package io.dure.it;

import io.dure.test.BrokerCommand;
import io.dure.test.BrokerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A broker of the build under test, which can be restarted in a new process. Not thread-safe. */
public final class BrokerFork {
  private static final Duration READY_WITHIN = Duration.ofSeconds(120);
  private static final Duration STOPPED_WITHIN = Duration.ofSeconds(10);

  private final BrokerCommand command;
  private final Path log;
  private List<String> wrapper = List.of();
  private BrokerProcess process;

  private BrokerFork(BrokerCommand command, Path log) {
    this.command = command;
    this.log = log;
    this.process = BrokerProcess.start(command, log);
  }

  public static BrokerFork start(int node, int port, Path directory, List<String> membership) {
    List<String> arguments = new ArrayList<>(List.of("--node", Integer.toString(node)));
    arguments.addAll(membership); // later arguments take precedence
    return start("node" + node, port, directory, arguments);
  }

  /** Starts a broker without a broker ID. {@code name} is the name of its data directory. */
  static BrokerFork start(String name, int port, Path directory, List<String> arguments) {
    return start(List.of(), name, port, directory, arguments);
  }

  /** Starts a broker without a broker ID, with additional JVM flags. */
  static BrokerFork start(
      List<String> flags, String name, int port, Path directory, List<String> arguments) {
    List<String> program = new ArrayList<>(Launcher.broker());
    if (flags.stream().anyMatch(flag -> flag.startsWith("-Xmx"))) {
      program.removeIf(flag -> flag.startsWith("-Xmx"));
    }
    program.addAll(1, flags);
    BrokerCommand command = BrokerCommand.of(program, "127.0.0.1:" + port, directory.resolve(name));
    return new BrokerFork(command.withArguments(arguments), directory.resolve(name + ".log"));
  }

  public void awaitReady() {
    process.awaitReady(READY_WITHIN);
  }

  /** Waits until the broker is ready or exits; returns whether it is ready. */
  boolean awaitReadyOrExit() {
    return process.awaitReadyOrExit(READY_WITHIN).isPresent();
  }

  /** Returns the broker ID from the ready line. */
  int brokerId() {
    return Integer.parseInt(
        process.awaitReady(READY_WITHIN).replaceFirst(".*node=(\\d+) .*", "$1"));
  }

  /** Returns the listener's address from the ready line. */
  String address() {
    return process.awaitReady(READY_WITHIN).replaceFirst(".*listen=(\\S+).*", "$1");
  }

  /** Returns the address of the broker's console, if it was started with one. */
  public String console() {
    return "http://" + process.awaitReady(READY_WITHIN).replaceFirst(".*console=", "");
  }

  /** Returns the page {@code /metrics}, if the broker was started with a console. */
  String metrics() throws IOException {
    try (InputStream page = URI.create(console() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  long pid() {
    return process.pid();
  }

  public void freeze() {
    process.freeze();
  }

  void resume() {
    process.thaw();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  public String logTail() {
    return process.logTail();
  }

  public void kill() {
    process.kill();
  }

  /** Waits until the process exits; returns the exit status. */
  int awaitExit() {
    return process
        .awaitExitOrKill(READY_WITHIN)
        .orElseThrow(() -> new AssertionError("the broker did not exit: " + logTail()));
  }

  public void restart() {
    restart(List.of());
  }

  /**
   * @param prefix a wrapper command that execs the broker, for this and all later starts
   */
  void restartWithWrapper(List<String> prefix) {
    wrapper = prefix;
    restart();
  }

  /**
   * @param arguments for this run only; they take precedence
   */
  void restart(List<String> arguments) {
    process = BrokerProcess.start(command.withWrapper(wrapper).withArguments(arguments), log);
  }

  /** Stops the process with SIGTERM; returns the exit status, -1 if it had to be killed. */
  public int stop() {
    return process.stop(STOPPED_WITHIN).orElse(-1);
  }
}

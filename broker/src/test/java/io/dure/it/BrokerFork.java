package io.dure.it;

import io.dure.test.BrokerCommand;
import io.dure.test.BrokerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A broker of the build under test, across the runs of its process. Not thread-safe. */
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
    List<String> program = new ArrayList<>(Launcher.broker());
    program.addAll(1, flags);
    BrokerCommand command = BrokerCommand.of(program, "127.0.0.1:" + port, folder.resolve(name));
    return new BrokerFork(command.withArguments(arguments), folder.resolve(name + ".log"));
  }

  public void awaitReady() {
    process.awaitReady(READY_WITHIN);
  }

  /** Waits until the broker serves clients or ends; returns whether it serves. */
  boolean serves() {
    return process.awaitReadyOrExit(READY_WITHIN).isPresent();
  }

  /** Returns the node id that the broker reports. */
  int number() {
    return Integer.parseInt(
        process.awaitReady(READY_WITHIN).replaceFirst(".*node=(\\d+) .*", "$1"));
  }

  /** Returns the address of the broker's console, if it was started with one. */
  public String console() {
    return "http://" + process.awaitReady(READY_WITHIN).replaceFirst(".*console=", "");
  }

  public void freeze() {
    process.freeze();
  }

  void wake() {
    process.thaw();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  public String lastWords() {
    return process.logTail();
  }

  public void kill() {
    process.kill();
  }

  /** Waits until the process ends by itself; returns the exit status. */
  int awaitEnd() {
    return process
        .awaitExitOrKill(READY_WITHIN)
        .orElseThrow(() -> new AssertionError("it does not end: " + lastWords()));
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
    process = BrokerProcess.start(command.withWrapper(wrapper).withArguments(arguments), log);
  }

  /** Stops the process with SIGTERM; returns the exit status, -1 if it had to be killed. */
  public int stop() {
    return process.stop(STOPPED_WITHIN).orElse(-1);
  }
}

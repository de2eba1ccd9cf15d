package io.dure.cli.local;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code dure up}: runs a cluster of child processes on this machine. Ctrl-C stops the cluster and
 * keeps its data.
 */
@Command(
    name = "up",
    mixinStandardHelpOptions = true,
    description = "Start a local cluster for development.")
public final class UpCommand implements Callable<Integer> {
  /**
   * The first console port. If a port in the range is in use, the next range with one free port per
   * broker is chosen.
   */
  private static final int CONSOLE_PORT = 9080;

  private static final long READY_TIMEOUT_MS = 30_000;
  private static final long STOP_TIMEOUT_MS = 10_000;
  private static final long POLL_INTERVAL_MS = 250;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of brokers (default: ${DEFAULT-VALUE}).")
  int nodes = 3;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "9092",
      description =
          "Port of the first broker; the others use consecutive ports (default:"
              + " ${DEFAULT-VALUE}).")
  int port = 9092;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "dure-data/local",
      description = "Directory for the brokers' data and logs (default: ${DEFAULT-VALUE}).")
  Path data = Path.of("dure-data/local");

  @Option(
      names = "--secure",
      description =
          "Enable TLS, authentication, and ACLs. The cluster remains secure on later starts.")
  boolean secure = false;

  private final BrokerProcesses processes = new BrokerProcesses();

  @Override
  public Integer call() throws Exception {
    if (nodes < 1 || nodes > 9) {
      throw new CommandException("--nodes must be between 1 and 9, but got " + nodes);
    }
    List<String> addresses =
        IntStream.range(0, nodes).mapToObj(i -> "127.0.0.1:" + (port + i)).toList();
    for (int i = 0; i < nodes; i++) {
      requireFree(port + i);
    }
    TerminalOutput terminalOutput = TerminalOutput.standard();
    Runtime.getRuntime().addShutdownHook(new Thread(this::stopAll));
    Files.createDirectories(data);
    try {
      watch(start(addresses, terminalOutput), terminalOutput);
    } catch (CommandException e) {
      if (!processes.isShuttingDown()) {
        throw e;
      }
    }
    return 1;
  }

  /** Starts the brokers and returns them once all are ready. */
  private List<BrokerProcess> start(List<String> addresses, TerminalOutput terminalOutput)
      throws InterruptedException {
    var brokers = new ArrayList<BrokerProcess>();
    long startedNs = System.nanoTime();
    List<Path> directories =
        IntStream.rangeClosed(1, nodes).mapToObj(node -> data.resolve("node-" + node)).toList();
    Optional<LocalSecurity> security = LocalSecurity.of(directories, secure);
    // Assign the ports here. Brokers that start concurrently would claim them in a different order
    // each time.
    int consolePort =
        firstOfFreePorts(
            CONSOLE_PORT, nodes, each -> (each < port || each >= port + nodes) && isFree(each));
    for (int i = 0; i < nodes; i++) {
      List<String> membership =
          nodes == 1
              ? List.of()
              : List.of("--cluster", String.join(",", initialBrokers(addresses)));
      var plan =
          new BrokerProcess.Plan(
              i + 1,
              addresses.get(i),
              directories.get(i),
              membership,
              "127.0.0.1:" + (consolePort + i));
      brokers.add(processes.start(plan, data.resolve("node-" + (i + 1) + ".log")));
    }
    for (BrokerProcess broker : brokers) {
      broker.awaitReady(READY_TIMEOUT_MS);
      terminalOutput.line(
          "broker "
              + broker.node()
              + "  "
              + addresses.get(broker.node() - 1)
              + "  pid "
              + broker.pid());
    }
    terminalOutput.line(
        terminalOutput.style(Style.GOOD, "serving")
            + " after "
            + (System.nanoTime() - startedNs) / 1_000_000
            + " ms; data and logs in "
            + data
            + "; press Ctrl-C to stop");
    terminalOutput.line("bootstrap.servers=" + String.join(",", addresses));
    terminalOutput.line("console http://" + brokers.getFirst().console());
    security.ifPresent(each -> terminalOutput.line(each.advice()));
    return brokers;
  }

  private static List<String> initialBrokers(List<String> addresses) {
    return IntStream.range(0, addresses.size())
        .mapToObj(i -> (i + 1) + "@" + addresses.get(i))
        .collect(Collectors.toList());
  }

  /** Waits until every broker has exited, and reports brokers that exit unexpectedly. */
  private void watch(List<BrokerProcess> brokers, TerminalOutput terminalOutput)
      throws InterruptedException {
    var running = new ArrayList<>(brokers);
    while (!running.isEmpty()) {
      Thread.sleep(POLL_INTERVAL_MS);
      running.removeIf(broker -> {
        if (broker.alive()) {
          return false;
        }
        if (processes.isShuttingDown()) {
          return true;
        }
        terminalOutput.lines(
            terminalOutput.style(
                    Style.BAD,
                    "broker " + broker.node() + " exited with status " + broker.exitStatus())
                + "; see "
                + data.resolve("node-" + broker.node() + ".log")
                + System.lineSeparator()
                + "  to restart it, run in another terminal: "
                + broker.command());
        return true;
      });
    }
  }

  private void stopAll() {
    List<BrokerProcess> brokers = processes.beginShutdown();
    brokers.forEach(BrokerProcess::stop);
    try {
      for (BrokerProcess broker : brokers) {
        if (!broker.awaitExit(STOP_TIMEOUT_MS)) {
          broker.kill();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns the first of {@code count} consecutive free ports, starting the search at {@code from}.
   */
  static int firstOfFreePorts(int from, int count, IntPredicate free) {
    int first = from;
    for (int port = from; port < first + count; port++) {
      if (!free.test(port)) {
        first = port + 1;
      }
    }
    return first;
  }

  private static void requireFree(int port) {
    if (port < 1 || port > 65_535 || !isFree(port)) {
      throw new CommandException(
          "port "
              + port
              + " is not available; choose a different first port with --port, or stop the"
              + " process that uses it");
    }
  }

  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}

package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.TerminalOutput;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the running brokers of {@code dure up} when one of them is down. Brokers are identified by
 * their command lines, which list the whole cluster. Probing adjacent ports instead could connect a
 * command to a different cluster.
 */
final class LocalBrokers {
  private static final String BROKER_MAIN = "io.dure.server.Main";
  private static final String LOOPBACK = "127\\.0\\.0\\.1:\\d{1,5}";
  private static final int CONNECT_TIMEOUT_MS = 1_000;

  private LocalBrokers() {}

  /**
   * Returns the address if a broker is listening on it. Otherwise returns the other brokers of the
   * same cluster and prints a warning to standard error.
   */
  static String withFallback(String address) {
    if (!address.matches(LOOPBACK) || !rejectsConnections(address)) {
      return address;
    }
    Optional<String> others = others(address);
    others.ifPresent(running ->
        TerminalOutput.standardError()
            .line(
                ("warning: no broker is reachable at %s; using other brokers of the same"
                        + " cluster: %s")
                    .formatted(address, running)));
    return others.orElse(address);
  }

  /** Returns the hint to print when no broker is reachable at the address. */
  static String advice(String address) {
    return others(address)
        .map(running ->
            "Other brokers of the same cluster are running on this machine. Use -b " + running)
        .orElse(
            "Start a local cluster with " + DURE + " up, or specify a broker with -b HOST:PORT.");
  }

  /**
   * Returns the comma-separated addresses of the current user's other running brokers in the same
   * cluster.
   */
  private static Optional<String> others(String address) {
    Optional<String> user = ProcessHandle.current().info().user();
    return others(
        address,
        ProcessHandle.allProcesses()
            .map(ProcessHandle::info)
            .filter(process -> user.isPresent() && process.user().equals(user))
            .map(process -> process.arguments().map(List::of).orElse(List.of())));
  }

  static Optional<String> others(String address, Stream<List<String>> commandLines) {
    String others =
        commandLines
            .filter(arguments -> arguments.contains(BROKER_MAIN) && isInCluster(address, arguments))
            .flatMap(arguments -> option("--listen", arguments).stream())
            .filter(listen -> listen.matches(LOOPBACK) && !listen.equals(address))
            .sorted()
            .collect(Collectors.joining(","));
    return others.isEmpty() ? Optional.empty() : Optional.of(others);
  }

  private static boolean isInCluster(String address, List<String> arguments) {
    return option("--cluster", arguments).stream()
        .flatMap(founders -> Stream.of(founders.split(",", -1)))
        .anyMatch(founder -> founder.substring(founder.indexOf('@') + 1).equals(address));
  }

  private static Optional<String> option(String name, List<String> arguments) {
    int at = arguments.lastIndexOf(name);
    return at < 0 || at == arguments.size() - 1
        ? Optional.empty()
        : Optional.of(arguments.get(at + 1));
  }

  private static boolean rejectsConnections(String address) {
    try (var socket = new Socket()) {
      socket.connect(ConnectionProbe.resolve(address), CONNECT_TIMEOUT_MS);
      return false;
    } catch (IOException | IllegalArgumentException e) {
      return e instanceof ConnectException;
    }
  }
}

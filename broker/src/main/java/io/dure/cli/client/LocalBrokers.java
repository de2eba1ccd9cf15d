package io.dure.cli.client;

import static io.dure.base.ProgramName.DURE;

import io.dure.cli.terminal.TerminalOutput;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the running brokers of {@code dure up} when one of them is down. They are recognized by
 * their command lines, which name the whole cluster. Trying the next ports instead could lead a
 * command to another cluster.
 */
final class LocalBrokers {
  private static final String BROKER_MAIN = "io.dure.server.Main";
  private static final String LOOPBACK = "127\\.0\\.0\\.1:\\d{1,5}";
  private static final int CONNECT_TIMEOUT_MS = 1_000;

  private LocalBrokers() {}

  /**
   * Returns the address if a broker listens there, or else the other brokers of its cluster, with a
   * warning on standard error.
   */
  static String orOthers(String address) {
    if (!address.matches(LOOPBACK) || !refusesConnections(address)) {
      return address;
    }
    Optional<String> others = others(address);
    others.ifPresent(running ->
        TerminalOutput.aside()
            .line(
                "warning: no broker answers at %s; using other brokers of its cluster: %s"
                    .formatted(address, running)));
    return others.orElse(address);
  }

  /** Returns what to do when no broker answers at this address. */
  static String advice(String address) {
    return others(address)
        .map(running -> "Other brokers of its cluster run on this machine: -b " + running)
        .orElse("Start a cluster here with " + DURE + " up, or name one with -b HOST:PORT.");
  }

  /** Returns this user's running brokers of the cluster with that address, separated by commas. */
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

  private static boolean refusesConnections(String address) {
    try (var socket = new Socket()) {
      socket.connect(ClientPath.resolve(address), CONNECT_TIMEOUT_MS);
      return false;
    } catch (IOException | IllegalArgumentException e) {
      return e instanceof ConnectException;
    }
  }
}

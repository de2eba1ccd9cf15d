package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the running brokers of {@code dure up} when one of them does not respond. Brokers are
 * identified by their command lines, which list the whole cluster. Probing adjacent ports instead
 * could connect a command to a different cluster.
 */
final class LocalBrokers {
  private static final String BROKER_MAIN = "io.dure.server.Main";
  private static final String LOOPBACK = "127\\.0\\.0\\.1:\\d{1,5}";

  private LocalBrokers() {}

  /** Returns the hint to print when no broker is reachable at the address. */
  static String advice(String address) {
    return adviceToUseOthers(address)
        .orElse(
            "Start a local cluster with " + DURE + " up, or specify a broker with -b HOST:PORT.");
  }

  /** Returns a hint if other brokers of the cluster at this address are running. */
  static Optional<String> adviceToUseOthers(String address) {
    return others(address)
        .map(running ->
            "Other brokers of the same cluster are running on this machine. Use -b " + running);
  }

  /**
   * Returns the comma-separated addresses of the current user's other running brokers in the same
   * cluster.
   */
  static Optional<String> others(String address) {
    if (!address.matches(LOOPBACK)) {
      return Optional.empty();
    }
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
    return Stream.of("--cluster", "--join")
        .flatMap(name -> option(name, arguments).stream())
        .flatMap(founders -> Stream.of(founders.split(",", -1)))
        .anyMatch(founder -> founder.substring(founder.indexOf('@') + 1).equals(address));
  }

  private static Optional<String> option(String name, List<String> arguments) {
    int at = arguments.lastIndexOf(name);
    return at < 0 || at == arguments.size() - 1
        ? Optional.empty()
        : Optional.of(arguments.get(at + 1));
  }
}

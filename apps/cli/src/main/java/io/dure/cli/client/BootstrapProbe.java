package io.dure.cli.client;

import io.dure.cli.client.ConnectionProbe.Result;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the bootstrap addresses that respond, and explains why none does. */
final class BootstrapProbe {
  /** The timeout of the initial probe. A slower broker may still respond to the Kafka client. */
  static final int PROBE_TIMEOUT_MS = 1_000;

  /** Longer, because a local broker often withdraws when the machine is overloaded. */
  private static final int FALLBACK_TIMEOUT_MS = 5_000;

  private final ClusterOptions options;
  private final ConnectionSettings settings;
  private final ClientSockets sockets;

  BootstrapProbe(ClusterOptions options, ClientSockets sockets) {
    this.options = options;
    this.settings = options.settings();
    this.sockets = sockets;
  }

  /**
   * Probes the bootstrap addresses. If no cluster is selected and the local broker does not
   * respond, replaces it with the other brokers of its cluster.
   */
  Map<String, Result> run() {
    Map<String, Result> results = probeAll(settings.bootstrap(), PROBE_TIMEOUT_MS);
    if (!options.selection().isEmpty() || !ConnectionProbe.responding(results).isEmpty()) {
      return results;
    }
    Optional<String> others = LocalBrokers.others(settings.bootstrap());
    Map<String, Result> local =
        others.map(it -> probeAll(it, FALLBACK_TIMEOUT_MS)).orElse(Map.of());
    if (ConnectionProbe.responding(local).isEmpty()) {
      return results;
    }
    TerminalOutput.standardError()
        .line(
            "warning: no broker is reachable at %s; using other brokers of the same cluster: %s"
                .formatted(settings.bootstrap(), others.orElseThrow()));
    settings.replaceBootstrap(others.orElseThrow());
    return local;
  }

  private Map<String, Result> probeAll(String commaSeparated, int waitMs) {
    List<String> addresses = List.of(commaSeparated.split(","));
    String source = options.isGiven("--bootstrap") ? "-b" : ConnectionSettings.BOOTSTRAP_SERVERS;
    addresses.forEach(it -> ClusterSelection.requireValid(it, source));
    return new ConnectionProbe(sockets).probeAll(addresses, waitMs);
  }

  /**
   * Returns the bootstrap addresses that respond, or none if brokers accept connections but do not
   * respond.
   */
  List<String> respondingAddresses() {
    Map<String, Result> results = run();
    List<String> responding = ConnectionProbe.responding(results);
    if (!responding.isEmpty()) {
      return BootstrapBrokers.select(responding, sockets);
    }
    boolean slow = false;
    Optional<String> closed = Optional.empty();
    Optional<String> nonKafkaAddress = Optional.empty();
    for (Map.Entry<String, Result> each : results.entrySet()) {
      String address = each.getKey();
      switch (each.getValue()) {
        case Result.Unresponsive _ -> slow = true;
        case Result.Closed end ->
            closed = Optional.of(address + ": " + ConnectionProbe.describe(end));
        case Result.NotKafka _ -> nonKafkaAddress = Optional.of(address);
        case Result.NeedsTls _ ->
            throw new CommandException(
                ("the broker at %s requires TLS%nPass the client settings with"
                        + " --command-config FILE (security.protocol=SSL or SASL_SSL, ssl.truststore.location=…).")
                    .formatted(address));
        case Result.TlsFailed(String why) ->
            throw new CommandException(
                ("TLS handshake with %s failed: %s%nCheck that the broker uses TLS, and that"
                        + " --command-config specifies the CA that signed the broker's certificate and,"
                        + " if the broker requires one, a client certificate.")
                    .formatted(address, why));
        case Result.Kafka _, Result.Unresolved _, Result.Rejected _ -> {}
      }
    }
    if (slow) {
      return List.of();
    }
    if (closed.isPresent()) {
      throw new CommandException(
          "%s%nThe broker's log shows the cause. To recover from a lockout, see docs/secure/quotas.md.%s"
              .formatted(
                  closed.get(),
                  LocalBrokers.adviceToUseOthers(settings.bootstrap())
                      .map(it -> System.lineSeparator() + it)
                      .orElse("")));
    }
    if (nonKafkaAddress.isPresent()) {
      throw new CommandException(
          ("%s is not a Kafka port%nIt may be a broker's console port. Connect to the port"
                  + " that the broker was given with --listen (default: 9092).")
              .formatted(nonKafkaAddress.get()));
    }
    throw new CommandException(
        "no broker is reachable at "
            + settings.bootstrap()
            + System.lineSeparator()
            + options
                .selection()
                .profile()
                .map(name ->
                    "This is the address of profile "
                        + name
                        + ". Select another cluster with -b or --profile.")
                .orElseGet(() -> LocalBrokers.advice(settings.bootstrap())));
  }
}
